package example;

import braid.guest.TransportException;
import braid.guest.ssi.SsiStack;
import braid.kernel.LinuxException;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import braid.ssi.BondMode;
import braid.ssi.ip.IpConfig;
import braid.ssi.ip.IpPrefix;
import braid.ssi.ip.SsiDatagramChannel;
import braid.ssi.ip.SsiEventLoop;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.dns.DatagramDnsQuery;
import io.netty.handler.codec.dns.DatagramDnsQueryDecoder;
import io.netty.handler.codec.dns.DatagramDnsResponse;
import io.netty.handler.codec.dns.DatagramDnsResponseEncoder;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsOpCode;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import java.nio.file.Path;
import java.util.List;

/// A DNS server without a kernel or root, on all NICs of a cluster. It answers the name `app.test`
/// with its own addresses, and refuses all others.
public final class DnsServer extends SimpleChannelInboundHandler<DatagramDnsQuery> {
  private static final String NAME = "app.test.";
  private static final int TTL_SECONDS = 60;

  private final IpConfig ip;

  private DnsServer(IpConfig ip) {
    this.ip = ip;
  }

  /// Runs on the stack's worker, so it must not block.
  @Override
  protected void channelRead0(ChannelHandlerContext context, DatagramDnsQuery query) {
    var response = new DatagramDnsResponse(query.recipient(), query.sender(), query.id(), query.opCode());
    response.setRecursionDesired(query.isRecursionDesired()).setCode(DnsResponseCode.REFUSED);
    if (query.opCode().equals(DnsOpCode.QUERY) && query.count(DnsSection.QUESTION) == 1) {
      DnsRecord question = query.recordAt(DnsSection.QUESTION);
      response.addRecord(DnsSection.QUESTION, question);
      if (question.name().equalsIgnoreCase(NAME) && question.dnsClass() == DnsRecord.CLASS_IN) {
        response.setAuthoritativeAnswer(true).setCode(DnsResponseCode.NOERROR);
        for (IpPrefix own : ip.addresses()) {
          byte[] address = own.address().getAddress();
          DnsRecordType type = address.length == 4 ? DnsRecordType.A : DnsRecordType.AAAA;
          if (type.equals(question.type())) {
            var data = Unpooled.wrappedBuffer(address);
            response.addRecord(DnsSection.ANSWER, new DefaultDnsRawRecord(NAME, type, TTL_SECONDS, data));
          }
        }
      }
    }
    // With this promise, a write that fails comes to exceptionCaught.
    context.writeAndFlush(response, context.voidPromise());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof DecoderException)) {
      System.err.println(cause);
    }
  }

  /// Serves port 53 of each address until the stack is closed. Only the group and the channel's
  /// class differ from a server on the kernel.
  static void serve(Worker worker, SsiStack ssi, IpConfig ip) {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(new SsiEventLoop(worker, ssi.host(ip)))
            .channel(SsiDatagramChannel.class)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(new DatagramDnsQueryDecoder(), new DatagramDnsResponseEncoder(), new DnsServer(ip));
                  }
                });
    ip.addresses().forEach(own -> bootstrap.bind(own.address(), 53).syncUninterruptibly());
  }

  /// Runs until the process is ended. Without a socket it takes this machine's virtio NICs.
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length < 2) {
      System.err.println("usage: java -jar dns-server.jar ADDRESS/PREFIX[,...][,GATEWAY...] MODE [SOCKET...]");
      System.exit(2);
    }
    try {
      start(arguments[0], arguments[1], List.of(arguments).subList(2, arguments.length));
    } catch (IllegalArgumentException | TransportException | LinuxException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
    Thread.currentThread().join();
  }

  private static void start(String addresses, String mode, List<String> sockets) {
    IpConfig ip = IpConfig.of(addresses.split(","));
    SsiStack.Builder settings = SsiStack.builder().mode(BondMode.of(mode));
    if (sockets.isEmpty()) {
      settings.allPciDevices();
    } else {
      settings.sockets(sockets.stream().map(Path::of).toList());
    }
    Worker worker = new Worker("dns", Clock.SYSTEM, IoUring.withFallback(256), /* spinNanos= */ 0);
    SsiStack ssi = settings.open(worker.start());
    // Closing gives the NICs back to the kernel.
    Runtime.getRuntime().addShutdownHook(new Thread(ssi::close));
    serve(worker, ssi, ip);
    ssi.onChange(nics -> System.out.println(nics.isEmpty() ? ssi.devices() : nics));
  }
}
