/** Has a guest write a block every few seconds to its memory and to its disk, past the system on it. */
export const writeEvery = (seconds: number): string =>
  [
    'sh touch /tmp/all',
    '(n=160000; while [ ! -e /tmp/end ]; do dd if=/dev/urandom of=/tmp/block bs=4k count=1; cat /tmp/block >>/tmp/all',
    `dd if=/tmp/block of=/dev/vda bs=4k seek=$n conv=fsync; n=$((n+1)); sleep ${seconds}; done; touch /tmp/ended) >/dev/null 2>&1 &`,
  ].join('; ')
/** Ends that, and compares both. */
export const COMPARE = [
  'sh touch /tmp/end; until [ -e /tmp/ended ]; do sleep 1; done; echo 3 >/proc/sys/vm/drop_caches',
  'n=$(($(wc -c </tmp/all)/4096)); memory=$(sha256sum </tmp/all)',
  'disk=$(dd if=/dev/vda bs=4k skip=160000 count=$n 2>/dev/null | sha256sum)',
  '[ "$memory" = "$disk" ] && echo same=$n || echo differs=$n',
].join('; ')
/** Compares all blocks but the one that is being written, while the guest continues. */
export const COMPARE_SO_FAR = [
  'sh n=$(($(wc -c </tmp/all)/4096-1)); memory=$(head -c $((n*4096)) /tmp/all | md5sum); echo 3 >/proc/sys/vm/drop_caches',
  'disk=$(dd if=/dev/vda bs=4k skip=160000 count=$n 2>/dev/null | md5sum)',
  '[ "$memory" = "$disk" ] && echo same=$n || echo differs=$n',
].join('; ')
