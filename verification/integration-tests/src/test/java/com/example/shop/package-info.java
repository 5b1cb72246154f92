/**
 * A warning about a risky use of locks names the application's own code, and harmless uses get none. These tests are
 * outside the library's packages, because the library skips its own frames when it looks for the caller.
 */
package com.example.shop;
