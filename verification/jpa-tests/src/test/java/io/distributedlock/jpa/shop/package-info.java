/** A shop with Spring Boot's defaults, including open-in-view. Each test is one web request. */
package io.distributedlock.jpa.shop;
