import type { Command } from 'commander'
import type { Vm, Volume } from '../../../mgmt/api-types.ts'
import { failure } from '../../client/errors.ts'
import type { CommandSpec } from '../../commands/derive.ts'
import { parseSize } from '../../commands/values.ts'
import { derive, runDerived } from '../derived.ts'
import { formatBytes } from '../format.ts'
import { COLUMNS_OPTION } from '../options.ts'
import { Session, segment } from '../session.ts'
import { say } from '../terminal.ts'
import { deviceNamed, volumeNameOf } from './device-names.ts'

async function namesById({ client }: Session, path: string): Promise<Map<string | undefined, string>> {
  return new Map((await client.list<{ id: string; name: string }>(path)).map(({ id, name }) => [id, name]))
}

export function listDisksCommand(command: Command): void {
  command
    .description('List the disks of a VM')
    .argument('<vm>')
    .option(...COLUMNS_OPTION)
    .action(async (vm: string) => {
      const session = new Session(command)
      const { config } = await session.client.get<Vm>(`/vms/${segment(vm)}`)
      const pools = await namesById(session, '/pools')
      const disks = config.disks.map(async disk => {
        const volumeName = await volumeNameOf(session.client, disk)
        return { name: null, ...disk, volumeName, poolName: pools.get(disk.poolId) }
      })
      session.show(await Promise.all(disks), 'name,volumeName,sizeGiB,bus,poolName,serial,id')
    })
}

export function listNicsCommand(command: Command): void {
  command
    .description('List the network adapters of a VM')
    .argument('<vm>')
    .option(...COLUMNS_OPTION)
    .action(async (vm: string) => {
      const session = new Session(command)
      const { config } = await session.client.get<Vm>(`/vms/${segment(vm)}`)
      const networks = await namesById(session, '/networks')
      const nics = config.nics.map(nic => ({ name: null, ...nic, networkName: networks.get(nic.networkId) }))
      session.show(nics, 'name,networkName,mac,model,id')
    })
}

type Disk = Vm['config']['disks'][number]

async function disksNamed({ client }: Session, vm: Vm, names: readonly string[]): Promise<Disk[]> {
  const disks = names.map(async name => {
    const disk = await deviceNamed(client, vm, 'disks', name)
    if (!disk) throw failure('not_found', `${vm.name} has no disk "${name}". See "lqx vm disk list ${vm.name}".`)
    return disk
  })
  return [...new Set(await Promise.all(disks))]
}

/** `size` is such as `40G`, or `+10G` to add to the current size. */
async function expand({ client }: Session, { volumeId }: Disk, size: string): Promise<void> {
  const bytes = parseSize(size.replace(/^\+/, ''), 'GiB', '--size') * 2 ** 30
  const { body: volume, etag } = await client.request<Volume>('GET', `/volumes/${volumeId}`)
  const sizeBytes = bytes + (size.startsWith('+') ? volume.config.sizeBytes : 0)
  await client.change('PATCH', `/volumes/${volumeId}`, { body: { sizeBytes }, etag })
  say(`The size of ${volume.name} is now ${formatBytes(sizeBytes)}.`)
}

/** The derived command, which also expands the volume of the disk, and chooses the boot disk. */
export function editDiskCommand(command: Command, spec: CommandSpec): void {
  command
    .option('--size <size>', 'expand the disk to a size such as 40G, or by one such as +10G')
    .option('--extend-file-system', 'give the new space to the file system in the guest')
    .option('--boot', 'make it the first disk, from which the VM boots')
  derive(command, spec)
  command.action(async (vm: string, names: string[]) => {
    const session = new Session(command)
    const { client, options } = session
    const path = `/vms/${segment(vm)}`
    if (!['size', 'extendFileSystem', 'boot'].some(key => key in options)) return await runDerived(command, spec)
    const { body: current, etag } = await client.request<Vm>('GET', path)
    const disks = await disksNamed(session, current, names)
    if (options.boot) {
      const ordered = new Set([...disks, ...current.config.disks])
      await client.change('PATCH', path, { body: { disks: [...ordered].map(({ id }) => ({ id })) }, etag })
      say(`${current.name} boots from ${names[0]}.`)
    }
    for (const disk of disks) {
      if (typeof options.size === 'string') await expand(session, disk, options.size)
      if (!options.extendFileSystem) continue
      await client.change('POST', `${path}/guest/actions/extend-file-system`, { body: { diskId: disk.id } })
      say('Its file system has been extended.')
    }
    const hasOthers = ['body', 'unset', ...spec.fields.map(({ flag }) => flag)].some(key => key in options)
    if (hasOthers) await runDerived(command, spec)
    else if (options.json) session.show(await client.get(path))
  })
}
