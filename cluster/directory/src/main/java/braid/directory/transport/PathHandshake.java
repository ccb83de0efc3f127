package braid.directory.transport;

import braid.directory.transport.AddressBook.Entry;
import braid.directory.transport.DuplicateCheck.Verdict;
import braid.pki.SubjectNames;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// The beginning of a connection, before JGroups' first byte: TLS 1.3, and then, only if both ends
/// name the application protocol `braid-paths/2` (ALPN, RFC 7301), which a node with one address
/// does not:
///
/// | from | what |
/// |---|---|
/// | the dialling end | u32 length, lines of its [AddressBook], itself first, padded with spaces |
/// | the other end | the same |
/// | the dialling end | u8 1: it uses this connection; 2: in place of one that is silent |
///
/// Each list is followed by the sender's [ProcessInfo] and the addresses to which the receiver must
/// yield, in modified UTF-8; normally none. See [DuplicateCheck].
///
/// The padding fills a jumbo frame, so a path that drops full-sized packets fails here.
///
/// **Thread**: any; each call blocks its own.
final class PathHandshake {
  /// How long the other end may take for each step.
  static final int STEP_MILLIS = 1000;

  private static final String PROTOCOL = "braid-paths/2";
  private static final int PADDED = 9216;

  /// Written first and alone: virtual links pass longer writes whole, whatever their MTU is.
  private static final int ONE_PACKET = 1398;

  private static final int OTHERS_MAX = 64;
  private static final int TEXT_MAX = 64 << 10;
  private static final int USES = 1;
  private static final int REPLACES = 2;

  private final Supplier<SSLContext> context;
  private final Supplier<Entry> own;
  private final AddressBook book;
  private final DuplicateCheck duplicates;
  private final Consumer<Entry> dialledBy;

  /// Gets each socket after its TLS handshake.
  volatile Consumer<SSLSocket> secured = _ -> {};

  /// @param dialledBy gets the node that dials, before that is answered
  PathHandshake(
      Supplier<SSLContext> context,
      Supplier<Entry> own,
      AddressBook book,
      DuplicateCheck duplicates,
      Consumer<Entry> dialledBy) {
    this.context = context;
    this.own = own;
    this.book = book;
    this.duplicates = duplicates;
    this.dialledBy = dialledBy;
  }

  /// TLS on a connected socket.
  ///
  /// @param dialled this end made the connection
  SSLSocket secure(Socket plain, boolean dialled) throws IOException {
    String host = dialled ? plain.getInetAddress().getHostAddress() : null;
    SSLSocket secure =
        (SSLSocket)
            context.get().getSocketFactory().createSocket(plain, host, plain.getPort(), true);
    SSLParameters parameters = new SSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3"});
    parameters.setNeedClientAuth(true);
    parameters.setApplicationProtocols(new String[] {PROTOCOL});
    secure.setUseClientMode(dialled);
    secure.setSSLParameters(parameters);
    secure.setSoTimeout(STEP_MILLIS);
    secure.startHandshake();
    secured.accept(secure);
    return secure;
  }

  /// Exchanges addresses if the other end can.
  ///
  /// @throws IOException also when one of the two ends is a second machine of its node
  PathSocket exchange(Socket plain, SSLSocket secure) throws IOException {
    PathSocket made = PathSocket.of(plain, secure);
    if (!PROTOCOL.equals(secure.getApplicationProtocol())) {
      requireAdmitted(!duplicates.yielded());
    } else if (secure.getUseClientMode()) {
      send(made, "");
      List<Entry> entries = receive(made, secure);
      requireAdmitted(duplicates.judge(entries.getFirst(), made.process()).admitted());
      learn(entries);
    } else {
      // In this order, of two nodes that connect at once at least one learns of the other.
      List<Entry> entries = receive(made, secure);
      Verdict verdict = duplicates.judgeCaller(entries.getFirst(), made.process());
      if (!verdict.yieldTo().isEmpty()) {
        send(made, verdict.yieldTo());
        made.getInputStream().read(); // closing first would discard the answer
      }
      requireAdmitted(verdict.admitted());
      learn(entries);
      dialledBy.accept(entries.getFirst());
      send(made, "");
    }
    return made;
  }

  private static void requireAdmitted(boolean admitted) throws ConnectException {
    if (!admitted) {
      throw new ConnectException("another process of the same node is connected");
    }
  }

  private void send(PathSocket to, String yieldTo) throws IOException {
    List<Entry> entries = new ArrayList<>(book.newest(OTHERS_MAX));
    entries.addFirst(own.get());
    to.told = entries.getFirst();
    String text = AddressBook.text(entries);
    byte[] bytes =
        (text + " ".repeat(Math.max(0, PADDED - text.length()))).getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(whole);
    out.writeInt(bytes.length);
    out.write(bytes);
    duplicates.process().write(out);
    out.writeUTF(yieldTo);
    byte[] message = whole.toByteArray();
    to.getOutputStream().write(message, 0, ONE_PACKET);
    to.getOutputStream().write(message, ONE_PACKET, message.length - ONE_PACKET);
  }

  /// @return the other end's entries, itself first
  private List<Entry> receive(PathSocket from, SSLSocket secure) throws IOException {
    DataInputStream in = new DataInputStream(from.getInputStream());
    int length = in.readInt();
    if (length < 0 || length > TEXT_MAX) {
      throw new ProtocolException("a list of addresses of " + length + " bytes");
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    List<Entry> entries;
    try {
      entries = AddressBook.parse(new String(bytes, StandardCharsets.UTF_8).strip());
    } catch (IllegalArgumentException e) {
      throw new ProtocolException("a malformed list of addresses: " + e.getMessage());
    }
    X509Certificate certificate = (X509Certificate) secure.getSession().getPeerCertificates()[0];
    if (entries.isEmpty() || !SubjectNames.all(certificate).contains(entries.getFirst().node())) {
      throw new ProtocolException("its addresses are not those of its certificate's node");
    }
    from.peer = entries.getFirst();
    from.process = ProcessInfo.read(in);
    String yieldTo = ProcessInfo.readAddresses(in);
    if (!yieldTo.isEmpty()) {
      duplicates.yieldTo(yieldTo);
    }
    return entries;
  }

  private void learn(List<Entry> entries) {
    String self = own.get().node();
    book.learn(
        entries.getFirst(),
        entries.stream().skip(1).filter(other -> !other.node().equals(self)).toList());
  }

  /// The dialling end has chosen this connection.
  static void choose(PathSocket socket, boolean replaces) throws IOException {
    if (socket.peer != null) {
      socket.getOutputStream().write(replaces ? REPLACES : USES);
    }
    socket.setSoTimeout(0);
  }

  /// Waits until the dialling end has chosen this connection.
  ///
  /// @return it replaces one that is silent
  /// @throws IOException when another one was chosen
  static boolean chosen(PathSocket socket) throws IOException {
    int word = socket.peer == null ? USES : new DataInputStream(socket.getInputStream()).readByte();
    socket.setSoTimeout(0);
    return word == REPLACES;
  }
}
