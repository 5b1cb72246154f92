package io.distributedlock.sample;

import org.springframework.context.annotation.Configuration;
import org.springframework.web.servlet.config.annotation.ResourceHandlerRegistry;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Maps the URLs of the shop and the guide. The home page is the laboratory. */
@Configuration(proxyBeanMethods = false)
class Pages implements WebMvcConfigurer {

    @Override
    public void addViewControllers(ViewControllerRegistry registry) {
        registry.addViewController("/shop").setViewName("forward:/shop.html");
    }

    /** The build copies the guide to the class path in the repository's layout, so that its relative links work. */
    @Override
    public void addResourceHandlers(ResourceHandlerRegistry registry) {
        registry.addResourceHandler("/guide/**")
                .addResourceLocations("classpath:/guide/")
                .resourceChain(true)
                .addTransformer(new MarkdownPage());
    }
}
