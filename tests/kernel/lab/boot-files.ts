import { execFileSync } from 'node:child_process'
import { appendFileSync, globSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { LAB } from '../../../image/containers/host.ts'
import { refresh } from '../../../image/containers/root.ts'
import { IMAGE, IMAGE_STAMP, IMAGE_UKI, ROOT } from '../../../image/paths.ts'
import { STAND_INS } from './stand-ins.ts'

/** What the firmware and the boot loader would take from the image. */

const DIRECTORY = join(ROOT, 'build/kernel-hosts')
const BOOT_FILES = {
  disk: join(DIRECTORY, 'disk.raw'),
  initrd: join(DIRECTORY, 'initrd'),
  commandLine: join(DIRECTORY, 'cmdline'),
  clock: join(DIRECTORY, 'clock.so'),
  uki: IMAGE_UKI,
}
const DISK_BYTES = 12 * 1024 ** 3

let pinned: typeof BOOT_FILES | undefined
/** The boot files as a lab first saw them. Its hosts can then reboot, although another run has built a new image. */
export function pinnedBootFiles(): typeof BOOT_FILES {
  const pin = (file: string) => {
    const target = join(LAB, basename(file))
    writeFileSync(target, '')
    execFileSync('mount', ['--bind', file, target])
    return target
  }
  const { disk, initrd, commandLine, clock, uki } = BOOT_FILES
  pinned ??= { disk: pin(disk), initrd: pin(initrd), commandLine: pin(commandLine), clock: pin(clock), uki: pin(uki) }
  return pinned
}

export const kernelProgram = (): string =>
  execFileSync(join(ROOT, 'scripts/user-mode-linux.sh'), { encoding: 'utf8', stdio: ['ignore', 'pipe', 2] }).trim()

/** The image's options for modules, which a kernel without modules takes as arguments. */
const moduleArguments = (): string[] =>
  globSync(join(ROOT, 'rootfs-overlay/usr/lib/modprobe.d/*.conf')).flatMap(file =>
    [...readFileSync(file, 'utf8').matchAll(/^options (\S+) (\S+)$/gm)].map(([, name, option]) => `${name}.${option}`),
  )

function appendStandIns(initrd: string, tree: string): void {
  for (const [path, text] of Object.entries(STAND_INS)) {
    mkdirSync(dirname(join(tree, path)), { recursive: true })
    writeFileSync(join(tree, path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 })
  }
  const input = execFileSync('find', ['.', '-mindepth', '1'], { cwd: tree })
  // An archive begins at a multiple of four bytes.
  appendFileSync(initrd, Buffer.alloc(-readFileSync(initrd).length & 3))
  appendFileSync(initrd, execFileSync('cpio', ['--create', '--format=newc', '--quiet'], { cwd: tree, input }))
  rmSync(tree, { recursive: true })
}

export function prepareBootFiles(): void {
  const clock = join(import.meta.dirname, 'clock.c')
  const inputs = [STAND_INS, ...[IMAGE_STAMP, clock].map(file => readFileSync(file, 'utf8'))]
  refresh(DIRECTORY, JSON.stringify(inputs), into => {
    execFileSync('gcc', ['-O2', '-shared', '-fPIC', '-o', join(into, 'clock.so'), clock])
    for (const name of ['initrd', 'cmdline'])
      execFileSync('objcopy', ['-O', 'binary', `--only-section=.${name}`, IMAGE_UKI, join(into, name)])
    appendStandIns(join(into, 'initrd'), join(into, 'tree'))
    const words = readFileSync(join(into, 'cmdline'), 'utf8').split(/[\s\0]+/)
    const kept = words.filter(word => word !== '' && word !== 'console=tty0')
    writeFileSync(join(into, 'cmdline'), [...kept, ...moduleArguments()].join(' '))
    execFileSync('cp', ['--sparse=always', IMAGE, join(into, 'disk.raw')])
    truncateSync(join(into, 'disk.raw'), DISK_BYTES)
  })
}
