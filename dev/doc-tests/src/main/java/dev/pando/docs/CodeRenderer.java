package dev.pando.docs;

import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Node;
import org.commonmark.renderer.NodeRenderer;
import org.commonmark.renderer.html.HtmlNodeRendererContext;
import org.commonmark.renderer.html.HtmlWriter;

/** Blocks of code, with comments, strings and keywords told apart. */
final class CodeRenderer implements NodeRenderer {
    private static final Pattern JAVA =
            Pattern.compile("(?<comment>//.*|/\\*(?s:.*?)\\*/)|(?<string>\"(?:\\\\.|[^\"\\\\])*\")"
                    + "|(?<keyword>\\b(?:package|import|static|public|protected|private|final|class|interface|record|enum|extends"
                    + "|implements|new|return|throw|throws|try|catch|finally|if|else|for|while|var|void|int|long|byte|boolean|true"
                    + "|false|null|this|instanceof|switch|case|default)\\b|@\\w+)");

    private static final Pattern SHELL = Pattern.compile(
            "(?<comment>(?:^|(?<=\\s))#.*)|(?<string>'[^']*'|\"[^\"]*\")|(?<keyword>(?!))", Pattern.MULTILINE);

    private final HtmlWriter html;

    CodeRenderer(HtmlNodeRendererContext context) {
        html = context.getWriter();
    }

    @Override
    public Set<Class<? extends Node>> getNodeTypes() {
        return Set.of(FencedCodeBlock.class);
    }

    @Override
    public void render(Node node) {
        FencedCodeBlock block = (FencedCodeBlock) node;
        html.line();
        html.tag("pre", Map.of("tabindex", "0"));
        html.tag("code");
        html.raw(
                switch (block.getInfo()) {
                    case "java", "java fragment" -> coloured(block.getLiteral(), JAVA);
                    case "sh", "bash" -> coloured(block.getLiteral(), SHELL);
                    default -> Site.escaped(block.getLiteral());
                });
        html.tag("/code");
        html.tag("/pre");
        html.line();
    }

    private static String coloured(String code, Pattern parts) {
        StringBuilder text = new StringBuilder();
        Matcher part = parts.matcher(code);
        int end = 0;
        while (part.find()) {
            String kind =
                    part.group("comment") != null ? "comment" : part.group("string") != null ? "string" : "keyword";
            text.append(Site.escaped(code.substring(end, part.start())))
                    .append("<span class=\"%s\">%s</span>".formatted(kind, Site.escaped(part.group())));
            end = part.end();
        }
        return text.append(Site.escaped(code.substring(end))).toString();
    }
}
