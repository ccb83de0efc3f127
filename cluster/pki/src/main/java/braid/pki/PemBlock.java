package braid.pki;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A block of a PEM file (RFC 7468, section 2); text around it is ignored.
///
/// @param label as in "-----BEGIN label-----"
/// @param text  Base64, or in OpenSSL's old forms headers and Base64
record PemBlock(String label, String text) {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([^-\\r\\n]+)-----");

  /// All blocks of a file, in their order.
  ///
  /// @throws IOException when the last one does not end
  static List<PemBlock> all(String file) throws IOException {
    List<PemBlock> found = new ArrayList<>();
    Matcher begin = BEGIN.matcher(file);
    int at = 0;
    while (begin.find(at)) {
      String label = begin.group(1);
      String end = "-----END " + label + "-----";
      int last = file.indexOf(end, begin.end());
      if (last < 0) {
        throw new IOException(label + " has no end");
      }
      found.add(new PemBlock(label, file.substring(begin.end(), last)));
      at = last + end.length();
    }
    return found;
  }

  /// The decoded Base64.
  ///
  /// @throws IllegalArgumentException when it is not Base64
  byte[] bytes() {
    return Base64.getDecoder().decode(text.replaceAll("\\s", ""));
  }
}
