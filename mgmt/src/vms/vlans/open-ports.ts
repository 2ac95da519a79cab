import { inSlices } from '../../core/lib/in-slices.ts'
import type { NetworkPort } from '../../network/network.port.ts'
import { candidateOf } from '../../network/security/membership.rules.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import { hasWrongFilter } from './filters.rules.ts'
import { hasOpenPort } from './open-ports.rules.ts'

type Context = VmBasics & Pick<VmContext, 'require' | 'own' | 'follow' | 'reconcile'>

/** The record of a VM that is migrating to this host changes without an event of the hypervisor. */
const ARRIVING_MS = 500

/**
 * Restricts the adapters of running VMs to the VLANs of their networks, and moves adapters into and out of the filter of
 * security groups, without a restart.
 */
export function closeOpenPorts(context: Context, networks: NetworkPort): void {
  const { core, records, observer, driver, tools } = context

  const isMisplaced = (id: string) => {
    const record = records.find(id)
    const observed = observer.get(id)
    if (record?.phase !== 'ready' || observed === undefined) return false
    // Not the adapters of other tools, and not those that were removed.
    const nics = [...observed.hardware.nics, ...(observed.live?.nics ?? [])].filter(({ mac }) =>
      record.config.nics.some(nic => nic.mac === mac),
    )
    return hasWrongFilter(nics, networks.isFiltered(candidateOf(record)))
  }

  const isOpen = async (id: string) => {
    if (isMisplaced(id)) return true
    const record = records.find(id)
    const live = observer.get(id)?.live
    if (record === undefined || !live?.nics.some(({ vlan }) => vlan === null)) return false
    const wanted = record.config.nics.map(async nic => ({ ...nic, ...(await networks.attachment(nic.networkId)) }))
    return hasOpenPort(live.nics, await Promise.all(wanted))
  }

  const close = async (id: string): Promise<void> => {
    const isMember = () => networks.isFiltered(candidateOf(context.require(id)))
    const wasMember = isMember()
    const spec = await tools.specOf(context.require(id))
    await driver.define(spec)
    const refused = observer.get(id)?.live ? await driver.adjust(spec) : []
    await observer.refresh(id)
    if (!(await isOpen(id))) return
    // Not a failure, and the pause after one would leave a new member unfiltered.
    if (isMember() !== wasMember) return await close(id)
    throw new Error('the hypervisor has not changed the adapter', { cause: refused[0] })
  }

  const worker = core.workers.addKeyed('vm-adapters', {
    title: 'Restricting network adapters to their VLANs and security groups',
    mayHang: true,
    async run(id, { signal, again }) {
      if (!(await isOpen(id))) return
      if (context.own(id) === undefined) return again(ARRIVING_MS)
      await context.reconcile(id, 'its network adapters are being updated', signal, async () => {
        if (await isOpen(id)) await close(id)
      })
    },
  })
  context.follow(worker.wake)
  const members = core.workers.add('group-members', {
    title: 'Finding the VMs that have joined or left security groups',
    async run() {
      for await (const { id } of inSlices([...observer.all()], 250)) if (isMisplaced(id)) worker.wake(id)
    },
  })
  networks.onMembersChange(members.wake)
}
