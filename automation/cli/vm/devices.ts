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
      const disks = config.disks.map(disk => ({ name: null, ...disk, poolName: pools.get(disk.poolId) }))
      session.show(disks, 'name,sizeGiB,bus,poolName,serial,id')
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

/** `size` is such as `40G`, or `+10G` to add to the current size. */
async function expand({ client }: Session, path: string, names: string[], size: string): Promise<void> {
  const bytes = parseSize(size.replace(/^\+/, ''), 'GiB', '--size') * 2 ** 30
  const vm = await client.get<Vm>(path)
  const volumeIds = names.map(name => {
    const disk = vm.config.disks.find(each => [each.id, each.name?.toLowerCase()].includes(name.toLowerCase()))
    if (!disk) throw failure('not_found', `${vm.name} has no disk "${name}". See "lqx vm disk list ${vm.name}".`)
    return disk.volumeId
  })
  for (const id of new Set(volumeIds)) {
    const { body: volume, etag } = await client.request<Volume>('GET', `/volumes/${id}`)
    const sizeBytes = bytes + (size.startsWith('+') ? volume.config.sizeBytes : 0)
    await client.change('PATCH', `/volumes/${id}`, { body: { sizeBytes }, etag })
    say(`The size of ${volume.name} is now ${formatBytes(sizeBytes)}.`)
  }
}

/** The derived command, which also expands the volume of the disk. */
export function editDiskCommand(command: Command, spec: CommandSpec): void {
  derive(command.option('--size <size>', 'expand the disk to a size such as 40G, or by one such as +10G'), spec)
  command.action(async (vm: string, disks: string[], { size }: { size?: string }) => {
    const session = new Session(command)
    const path = `/vms/${segment(vm)}`
    if (size !== undefined) await expand(session, path, disks, size)
    const hasOthers = ['body', 'unset', ...spec.fields.map(({ flag }) => flag)].some(key => key in session.options)
    if (size === undefined || hasOthers) await runDerived(command, spec)
    else if (session.options.json) session.show(await session.client.get(path))
  })
}
