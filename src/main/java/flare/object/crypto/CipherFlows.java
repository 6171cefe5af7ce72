package flare.object.crypto;

import flare.util.FlowStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/** Encrypts and decrypts streams and buffers. */
public final class CipherFlows {

    private CipherFlows() {}

    public static Flow<ByteString, ByteString, NotUsed> encrypting(FrameCipher cipher, long firstFrame) {
        return Flow.fromGraph(new Conversion(() -> new Encryptor(cipher, firstFrame)));
    }

    /**
     * Returns a flow that decrypts the concatenated frames of these ranges and emits the requested plaintext. It fails
     * with DATA_DAMAGED if a frame is corrupt or missing.
     */
    public static Flow<ByteString, ByteString, NotUsed> decrypting(Iterable<EncryptedRange> ranges) {
        return Flow.fromGraph(new Conversion(() -> new Decryptor(ranges.iterator())));
    }

    public static ByteString encrypt(FrameCipher cipher, ByteString plain) {
        return encrypt(cipher, 0, plain);
    }

    public static ByteString encrypt(FrameCipher cipher, long firstFrame, ByteString plain) {
        Encryptor encryptor = new Encryptor(cipher, firstFrame);
        return encryptor.update(plain).concat(encryptor.finish());
    }

    /** Decrypts frames that are already in memory. Throws DATA_DAMAGED if a frame is corrupt or missing. */
    public static ByteString decrypt(Iterable<EncryptedRange> ranges, ByteString frames) {
        Decryptor decryptor = new Decryptor(ranges.iterator());
        ByteString plain = decryptor.update(frames);
        decryptor.finish();
        return plain;
    }

    /** An incremental cipher operation. Each call returns the output that has become available. */
    interface Converter {

        ByteString update(ByteString bytes);

        ByteString finish();
    }

    /** A custom stage, because {@code map} cannot emit the last frame's tag at the end of the stream. */
    private static final class Conversion extends FlowStage<ByteString, ByteString> {

        private final Supplier<Converter> newConverter;

        Conversion(Supplier<Converter> newConverter) {
            this.newConverter = newConverter;
        }

        @Override
        public GraphStageLogic createLogic(Attributes attributes) {
            Converter converter = newConverter.get();
            return new GraphStageLogic(shape) {
                {
                    setHandler(in, new AbstractInHandler() {
                        @Override
                        public void onPush() {
                            ByteString converted = converter.update(grab(in));
                            if (converted.isEmpty()) {
                                pull(in);
                            } else {
                                push(out, converted);
                            }
                        }

                        @Override
                        public void onUpstreamFinish() {
                            ByteString last = converter.finish();
                            if (!last.isEmpty()) {
                                emit(out, last);
                            }
                            completeStage();
                        }
                    });
                    setHandler(out, new AbstractOutHandler() {
                        @Override
                        public void onPull() {
                            pull(in);
                        }
                    });
                }
            };
        }
    }
}
