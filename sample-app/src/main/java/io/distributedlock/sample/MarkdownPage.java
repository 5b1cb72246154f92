package io.distributedlock.sample;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.springframework.core.io.Resource;
import org.springframework.web.servlet.resource.ResourceTransformer;
import org.springframework.web.servlet.resource.ResourceTransformerChain;
import org.springframework.web.servlet.resource.TransformedResource;

/** Renders Markdown files as HTML, and leaves other files unchanged. */
final class MarkdownPage implements ResourceTransformer {

    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());

    private static final String PAGE = """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <link rel="icon" href="data:,">
        <link rel="stylesheet" href="/colours.css">
        <link rel="stylesheet" href="/guide.css">
        <title>Guide: distributed locks for Spring Boot</title>
        <nav><a href="/">How a distributed lock works</a> <a href="/guide/docs/README.md">Guide</a></nav>
        <main>
        %s</main>
        """;

    private final Parser parser = Parser.builder().extensions(EXTENSIONS).build();
    private final HtmlRenderer renderer =
            HtmlRenderer.builder().extensions(EXTENSIONS).build();

    @Override
    public Resource transform(HttpServletRequest request, Resource file, ResourceTransformerChain next)
            throws IOException {
        Resource source = next.transform(request, file);
        if (!String.valueOf(source.getFilename()).endsWith(".md")) {
            return source;
        }
        String html = renderer.render(parser.parse(source.getContentAsString(StandardCharsets.UTF_8)));
        return new TransformedResource(source, PAGE.formatted(html).getBytes(StandardCharsets.UTF_8)) {
            /** The server derives the content type from this name. */
            @Override
            public String getFilename() {
                return "page.html";
            }
        };
    }
}
