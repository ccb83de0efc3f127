package braid.relay;

import braid.virtio.Features;
import braid.virtio.ProtocolException;
import braid.virtio.vhostuser.FrontendMessage.AddMemReg;
import braid.virtio.vhostuser.FrontendMessage.RemMemReg;
import braid.virtio.vhostuser.FrontendMessage.SetFeatures;
import braid.virtio.vhostuser.FrontendMessage.SetMemTable;
import braid.virtio.vhostuser.FrontendMessage.SetProtocolFeatures;
import braid.virtio.vhostuser.FrontendMessage.SetVringAddr;
import braid.virtio.vhostuser.MemoryRegion;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserCodec;
import braid.virtio.vhostuser.VhostUserHeader;
import braid.virtio.vhostuser.VhostUserMessage;
import braid.virtio.vhostuser.VhostUserReply;
import braid.virtio.vhostuser.VhostUserRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Messages in words.
final class MessageText {
  private MessageText() {}

  static String of(Message message) {
    VhostUserHeader header =
        new VhostUserHeader(message.id(), message.flags(), message.payload().length);
    Optional<VhostUserRequest> known = header.request(message.way().asker());
    if (known.isEmpty()) {
      return "request " + message.id() + ", which is not known";
    }
    VhostUserRequest request = known.get();
    ByteBuffer payload = ByteBuffer.wrap(message.payload());
    try {
      String said =
          message.way().answers()
              ? answer(request, VhostUserCodec.reply(request, header, payload))
              : asked(read(message, header, payload));
      return said.isEmpty() ? request.toString() : request + " " + said;
    } catch (ProtocolException e) {
      return request + ", malformed: " + e.getMessage();
    }
  }

  private static VhostUserMessage read(Message message, VhostUserHeader header, ByteBuffer payload)
      throws ProtocolException {
    int files = message.files().size();
    return message.way() == Way.REQUEST
        ? VhostUserCodec.frontend(header, payload, files)
        : VhostUserCodec.backend(header, payload, files);
  }

  private static String asked(VhostUserMessage message) {
    if (message instanceof SetFeatures(long features)) {
      return Features.names(features);
    }
    if (message instanceof SetProtocolFeatures(long features)) {
      return ProtocolFeature.names(features);
    }
    if (message instanceof SetMemTable(List<MemoryRegion> regions)) {
      return regions.stream().map(MessageText::region).collect(Collectors.joining(", "));
    }
    if (message instanceof AddMemReg(MemoryRegion region)) {
      return region(region);
    }
    if (message instanceof RemMemReg(MemoryRegion region)) {
      return region(region);
    }
    if (message instanceof SetVringAddr at) {
      return "ring %d: descriptors 0x%x, available 0x%x, used 0x%x"
          .formatted(at.index(), at.descriptor(), at.available(), at.used());
    }
    return parts(message);
  }

  private static String region(MemoryRegion region) {
    return "guest 0x%x to 0x%x"
        .formatted(region.guestAddress(), region.guestAddress() + region.size() - 1);
  }

  private static String answer(VhostUserRequest request, VhostUserReply reply) {
    if (reply instanceof VhostUserReply.U64(long value)) {
      return switch (request) {
        case GET_FEATURES -> "= " + Features.names(value);
        case GET_PROTOCOL_FEATURES -> "= " + ProtocolFeature.names(value);
        default ->
            request.name().startsWith("GET_") ? "= " + value : value == 0 ? "done" : "refused";
      };
    }
    return "= " + parts(reply);
  }

  /// What a record says of itself, without its name.
  private static String parts(Object message) {
    String text = message.toString();
    return text.substring(text.indexOf('[') + 1, text.length() - 1);
  }
}
