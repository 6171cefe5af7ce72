package flare.admin.json;

import java.util.List;

/** @param more whether more uploads matched than the limit allowed */
public record UploadList(List<UploadStatus> uploads, boolean more) {

    public UploadList {
        uploads = List.copyOf(uploads);
    }
}
