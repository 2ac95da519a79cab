import { WITHOUT_FLUSHES } from '../../../system/disks/qemu-nbd.target.ts'
import type { exec } from '../../../system/exec.ts'
import { writeOutside } from '../lvm-thin/write-outside.ts'

const COPIES = ['convert', 'commit', 'rebase']

/**
 * Runs qemu-img or qemu-nbd with direct I/O. The daemons that store the data may be on this host: they need memory for
 * it, which the kernel could only free by writing its cache first.
 */
export const writePastCache: typeof exec = (command, args, options) => {
  const words = [command, ...args]
  const verb = words.findIndex((word, index) => words[index - 1] === 'qemu-img' && COPIES.includes(word))
  const served = args.map(each => (each === WITHOUT_FLUSHES ? '--cache=none' : each))
  const direct = verb < 1 ? served : [...args.slice(0, verb), '-t', 'none', ...args.slice(verb)]
  return writeOutside(command, direct, options)
}
