package org.pgwatchdog.awsstandin.ec2;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.pgwatchdog.awsstandin.api.Params;
import org.pgwatchdog.awsstandin.api.Xml;
import org.pgwatchdog.awsstandin.world.Refusal;

/// One page of a long answer.
final class Page {
    private static final String MARK = "standin:";
    private static final int SIZE_MIN = 5;

    private Page() {}

    /// The page selected by the parameters `MaxResults` and `NextToken`; everything without them. All but the last one
    /// say where the next begins.
    ///
    /// @param name of the list
    /// @param max the largest page size allowed
    static <T> Consumer<Xml> of(
            Params params, String name, List<T> all, int max, BiConsumer<Xml, T> item) {
        int size = params.number("MaxResults").orElse(Integer.MAX_VALUE);
        if (size < SIZE_MIN) {
            throw outside(size, "greater than " + SIZE_MIN);
        }
        if (size > max && size != Integer.MAX_VALUE) {
            throw outside(size, "less than " + max);
        }
        int from = params.text("NextToken").map(Page::offset).orElse(0);
        int to = (int) Math.min(all.size(), (long) from + size);
        List<T> items = from >= all.size() ? List.of() : all.subList(from, to);
        return xml -> {
            xml.items(name, items, item);
            if (to < all.size()) {
                xml.leaf("nextToken", token(to));
            }
        };
    }

    private static String token(int offset) {
        return Base64.getUrlEncoder()
                .encodeToString((MARK + offset).getBytes(StandardCharsets.US_ASCII));
    }

    private static int offset(String token) {
        try {
            String text =
                    new String(Base64.getUrlDecoder().decode(token), StandardCharsets.US_ASCII);
            if (text.startsWith(MARK)) {
                return Integer.parseInt(text.substring(MARK.length()));
            }
        } catch (IllegalArgumentException _) {
            // Not a token of the stand-in: refused below.
        }
        throw Refusal.bad("InvalidNextToken", "The token '" + token + "' is invalid");
    }

    private static Refusal outside(int size, String expected) {
        return Refusal.invalidValue(
                "Value ( "
                        + size
                        + " ) for parameter maxResults is invalid. Expecting a value "
                        + expected
                        + ".");
    }
}
