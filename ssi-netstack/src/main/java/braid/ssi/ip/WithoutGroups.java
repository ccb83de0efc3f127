package braid.ssi.ip;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;

/// A datagram channel that refuses each change of its multicast groups.
interface WithoutGroups extends DatagramChannel {
  @Override
  default ChannelFuture joinGroup(InetAddress group) {
    return newFailedFuture(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture joinGroup(InetAddress group, ChannelPromise promise) {
    return promise.setFailure(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture joinGroup(InetSocketAddress group, NetworkInterface on) {
    return newFailedFuture(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture joinGroup(
      InetSocketAddress group, NetworkInterface on, ChannelPromise promise) {
    return promise.setFailure(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture joinGroup(InetAddress group, NetworkInterface on, InetAddress from) {
    return newFailedFuture(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture joinGroup(
      InetAddress group, NetworkInterface on, InetAddress from, ChannelPromise promise) {
    return promise.setFailure(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture leaveGroup(InetAddress group) {
    return newFailedFuture(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture leaveGroup(InetAddress group, ChannelPromise promise) {
    return promise.setFailure(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture leaveGroup(InetSocketAddress group, NetworkInterface on) {
    return newFailedFuture(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture leaveGroup(
      InetSocketAddress group, NetworkInterface on, ChannelPromise promise) {
    return promise.setFailure(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture leaveGroup(InetAddress group, NetworkInterface on, InetAddress from) {
    return newFailedFuture(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture leaveGroup(
      InetAddress group, NetworkInterface on, InetAddress from, ChannelPromise promise) {
    return promise.setFailure(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture block(InetAddress group, NetworkInterface on, InetAddress from) {
    return newFailedFuture(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture block(
      InetAddress group, NetworkInterface on, InetAddress from, ChannelPromise promise) {
    return promise.setFailure(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture block(InetAddress group, InetAddress from) {
    return newFailedFuture(SsiDatagramChannel.noGroups());
  }

  @Override
  default ChannelFuture block(InetAddress group, InetAddress from, ChannelPromise promise) {
    return promise.setFailure(SsiDatagramChannel.noGroups());
  }
}
