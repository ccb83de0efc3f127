package braid.ssi.ip;

import static io.netty.channel.ChannelOption.IP_TOS;
import static io.netty.channel.ChannelOption.SO_BROADCAST;
import static io.netty.channel.ChannelOption.SO_RCVBUF;
import static io.netty.channel.ChannelOption.SO_REUSEADDR;
import static io.netty.channel.ChannelOption.SO_SNDBUF;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.MessageSizeEstimator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DatagramChannelConfig;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The options of an [SsiDatagramChannel]. `SO_SNDBUF` and `SO_REUSEADDR` are only stored: the
/// channel has no send buffer, and shares no port.
final class SsiChannelConfig extends DefaultChannelConfig implements DatagramChannelConfig {
  /// Linux's default.
  private static final int BUFFER_BYTES = 212_992;

  private final Runnable stopReading;
  private volatile int sendBytes = BUFFER_BYTES;
  private volatile int receiveBytes = BUFFER_BYTES;
  private volatile int trafficClass;
  private volatile boolean reuse;
  private volatile boolean broadcast;

  SsiChannelConfig(SsiDatagramChannel channel, Runnable stopReading) {
    super(channel);
    this.stopReading = stopReading;
  }

  @Override
  protected void autoReadCleared() {
    stopReading.run();
  }

  private Map<ChannelOption<?>, Object> own() {
    return Map.of(
        SO_SNDBUF, sendBytes,
        SO_RCVBUF, receiveBytes,
        IP_TOS, trafficClass,
        SO_REUSEADDR, reuse,
        SO_BROADCAST, broadcast);
  }

  @Override
  public Map<ChannelOption<?>, Object> getOptions() {
    return getOptions(super.getOptions(), own().keySet().toArray(ChannelOption<?>[]::new));
  }

  @Override
  @SuppressWarnings("unchecked") // each value has its option's type
  public <T> @Nullable T getOption(ChannelOption<T> option) {
    Object value = own().get(option);
    return value == null ? super.getOption(option) : (T) value;
  }

  @Override
  public <T> boolean setOption(ChannelOption<T> option, T value) {
    validate(option, value);
    if (option.equals(SO_SNDBUF)) {
      setSendBufferSize((Integer) value);
    } else if (option.equals(SO_RCVBUF)) {
      setReceiveBufferSize((Integer) value);
    } else if (option.equals(IP_TOS)) {
      setTrafficClass((Integer) value);
    } else if (option.equals(SO_REUSEADDR)) {
      setReuseAddress((Boolean) value);
    } else if (option.equals(SO_BROADCAST)) {
      setBroadcast((Boolean) value);
    } else {
      return super.setOption(option, value);
    }
    return true;
  }

  @Override
  public int getSendBufferSize() {
    return sendBytes;
  }

  @Override
  public DatagramChannelConfig setSendBufferSize(int value) {
    sendBytes = value;
    return this;
  }

  @Override
  public int getReceiveBufferSize() {
    return receiveBytes;
  }

  @Override
  public DatagramChannelConfig setReceiveBufferSize(int value) {
    receiveBytes = value;
    return this;
  }

  @Override
  public int getTrafficClass() {
    return trafficClass;
  }

  @Override
  public DatagramChannelConfig setTrafficClass(int value) {
    trafficClass = Objects.checkIndex(value, 256);
    return this;
  }

  @Override
  public boolean isReuseAddress() {
    return reuse;
  }

  @Override
  public DatagramChannelConfig setReuseAddress(boolean value) {
    reuse = value;
    return this;
  }

  @Override
  public boolean isBroadcast() {
    return broadcast;
  }

  @Override
  public DatagramChannelConfig setBroadcast(boolean value) {
    broadcast = value;
    return this;
  }

  @Override
  public boolean isLoopbackModeDisabled() {
    return true;
  }

  @Override
  public DatagramChannelConfig setLoopbackModeDisabled(boolean value) {
    throw SsiDatagramChannel.noGroups();
  }

  @Override
  public int getTimeToLive() {
    return 1;
  }

  @Override
  public DatagramChannelConfig setTimeToLive(int value) {
    throw SsiDatagramChannel.noGroups();
  }

  @Override
  public @Nullable InetAddress getInterface() {
    return null;
  }

  @Override
  public DatagramChannelConfig setInterface(InetAddress value) {
    throw SsiDatagramChannel.noGroups();
  }

  @Override
  public @Nullable NetworkInterface getNetworkInterface() {
    return null;
  }

  @Override
  public DatagramChannelConfig setNetworkInterface(NetworkInterface value) {
    throw SsiDatagramChannel.noGroups();
  }

  @Override
  @SuppressWarnings("deprecation") // Netty's interface has it
  public DatagramChannelConfig setMaxMessagesPerRead(int count) {
    super.setMaxMessagesPerRead(count);
    return this;
  }

  @Override
  public DatagramChannelConfig setWriteSpinCount(int count) {
    super.setWriteSpinCount(count);
    return this;
  }

  @Override
  public DatagramChannelConfig setConnectTimeoutMillis(int millis) {
    super.setConnectTimeoutMillis(millis);
    return this;
  }

  @Override
  public DatagramChannelConfig setAllocator(ByteBufAllocator allocator) {
    super.setAllocator(allocator);
    return this;
  }

  @Override
  public DatagramChannelConfig setRecvByteBufAllocator(RecvByteBufAllocator allocator) {
    super.setRecvByteBufAllocator(allocator);
    return this;
  }

  @Override
  public DatagramChannelConfig setAutoRead(boolean on) {
    super.setAutoRead(on);
    return this;
  }

  @Override
  public DatagramChannelConfig setAutoClose(boolean on) {
    super.setAutoClose(on);
    return this;
  }

  @Override
  public DatagramChannelConfig setMessageSizeEstimator(MessageSizeEstimator estimator) {
    super.setMessageSizeEstimator(estimator);
    return this;
  }

  @Override
  public DatagramChannelConfig setWriteBufferWaterMark(WriteBufferWaterMark marks) {
    super.setWriteBufferWaterMark(marks);
    return this;
  }
}
