import { Panel } from '../parts/panel.js';
import { text } from '../s3.js';

/** Edits the bucket's disk class, which is empty if the bucket uses the default one. @extends {Panel<string>} */
export class DiskClass extends Panel {
  subresource = 'flare-class';
  heading = 'Disk class';
  description = 'Selects the disks for new objects. Existing objects stay where they are.';

  /** @param {Element | undefined} root */
  parse(root) {
    return text(root, 'Class');
  }

  /** @param {string} value */
  serialize(value) {
    return value && `<DiskClassConfiguration><Class>${value}</Class></DiskClassConfiguration>`;
  }

  form() {
    return this.radios([
      ['', 'Default', 'The disks without a declared class.'],
      ['ssd', 'SSDs', 'For data that is read often or in small pieces.'],
      ['hdd', 'Hard disks', 'For archives and backups.'],
    ]);
  }
}
customElements.define('flare-panel-disk-class', DiskClass);
