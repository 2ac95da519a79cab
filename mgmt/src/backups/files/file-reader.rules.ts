import { type El, el, writeXml } from '../../core/lib/xml.ts'

/** The temporary VM that reads files from a backup. */

export const READER_MIB = 512

/** The end of its init is a panic, which ends the VM. On a busy host, the check of the timer would be one too. */
const KERNEL_ARGUMENTS = 'console=ttyS0 quiet panic=-1 no_timer_check'
/** Leaves out what takes many seconds without KVM: self-tests, tables for tracing, and hardening within the VM. */
export const WHEN_EMULATED = [
  'cryptomgr.notests mitigations=off nokaslr rodata=off init_on_alloc=0 edd=off',
  'initcall_blacklist=ftrace_check_for_weak_functions,trace_eval_init,tracer_init_tracefs,jent_mod_init',
]

export const readerFiles = (directory: string) => ({
  kernel: `${directory}/kernel`,
  initrd: `${directory}/initrd`,
  console: `${directory}/console`,
  overlay: (disk: number) => `${directory}/disk-${disk}.qcow2`,
  port: (port: number) => `${directory}/port-${port}`,
})

const letters = (at: number): string =>
  (at < 26 ? '' : letters(Math.floor(at / 26) - 1)) + String.fromCharCode(97 + (at % 26))

function diskElement(overlay: string, socket: string, exportName: string, at: number): El {
  const source = el('source', { protocol: 'nbd', name: exportName }, el('host', { transport: 'unix', socket }))
  return el(
    'disk',
    { type: 'file', device: 'disk' },
    el('driver', { name: 'qemu', type: 'qcow2', cache: 'unsafe', error_policy: 'report' }),
    el('source', { file: overlay }),
    el('backingStore', { type: 'network' }, el('format', { type: 'raw' }), source, el('backingStore')),
    el('target', { dev: `vd${letters(at)}`, bus: 'virtio' }),
    el('serial', {}, String(at)),
  )
}

/** A VM with nothing but the disks of a backup, and ports to the service: no network, screen or USB. */
export function readerXml(
  id: string,
  { socket, disks }: { socket: string; disks: readonly { exportName: string }[] },
  { directory, ports, hasKvm }: { directory: string; ports: number; hasKvm: boolean },
): string {
  const files = readerFiles(directory)
  const channel = (_: unknown, port: number) =>
    el(
      'channel',
      { type: 'unix' },
      el('source', { mode: 'bind', path: files.port(port) }),
      el('target', { type: 'virtio', name: `port.${port}` }),
    )
  return writeXml(
    el(
      'domain',
      { type: hasKvm ? 'kvm' : 'qemu' },
      el('name', {}, `file-restore-${id.slice(-12)}`),
      el('uuid', {}, id),
      el('memory', { unit: 'MiB' }, String(READER_MIB)),
      // It holds the files of any project, which KSM must not merge with those of others.
      el('memoryBacking', {}, el('nosharepages')),
      el(
        'os',
        {},
        el('type', { arch: 'x86_64', machine: 'pc' }, 'hvm'),
        el('kernel', {}, files.kernel),
        el('initrd', {}, files.initrd),
        el('cmdline', {}, [KERNEL_ARGUMENTS, `ports=${ports}`, ...(hasKvm ? [] : WHEN_EMULATED)].join(' ')),
      ),
      el('features', {}, el('acpi'), el('apic')),
      hasKvm ? el('cpu', { mode: 'host-passthrough' }) : null,
      el('on_reboot', {}, 'destroy'),
      el(
        'devices',
        {},
        ...disks.map(({ exportName }, at) => diskElement(files.overlay(at), socket, exportName, at)),
        ...Array.from({ length: ports }, channel),
        el('serial', { type: 'file' }, el('source', { path: files.console })),
        el('controller', { type: 'usb', model: 'none' }),
        el('memballoon', { model: 'none' }),
      ),
    ),
  )
}
