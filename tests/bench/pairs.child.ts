import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { createDirPool } from '../../mgmt/src/storage/driver/pool.driver.dir.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { testCore } from '../../mgmt/src/testing/core.ts'
import { BY, testVms, wanted } from '../../mgmt/src/testing/vms.ts'
import { createLibvirtDriver } from '../../mgmt/src/vms/libvirt/vm.driver.libvirt.ts'
import { until } from '../lib/wait.ts'
import type { Pair } from './pairs.ts'

/**
 * Creates and starts VMs with the service, and the same ones with virsh, in turn; prints the times of each pair. Runs
 * beside libvirt, see `scripts/with-libvirt.sh`.
 */
const PAIRS = Number(process.argv[2])
const DISK_GIB = 20
const XML = '/tmp/bare.xml'

const isUp = () =>
  exec('virsh', ['version']).then(
    () => true,
    () => false,
  )
await until('libvirt responds', isUp, { deadlineMs: 60_000 })

/** Empty disks fit anywhere, also beside the reserve for running VMs. */
const space = async () => ({ capacityBytes: 2 ** 40, availableBytes: 2 ** 40 })
const directory = await mkdtemp('/var/lib/limiquantix/bench-')
const root = join(directory, 'pool')
const t = await testVms({
  core: testCore(undefined, directory),
  virtualisation: 'none',
  makePool: () => ({ ...createDirPool({ root, requireMount: false }), space }),
  wrapDriver: () => createLibvirtDriver(),
})
const finished = async (taskId: string) => {
  const { title, error } = await t.core.tasks.wait(taskId)
  if (error !== null) throw new Error(`${title}: ${error.message}`)
}
const elapsed = async (run: () => Promise<unknown>): Promise<number> => {
  const begin = performance.now()
  await run()
  return performance.now() - begin
}

async function pair(name: string, hasDisk: boolean): Promise<Pair> {
  const disks = hasDisk ? [{ sizeGiB: DISK_GIB }] : []
  const request = wanted({ name, disks, nics: [], memoryMiB: 1024, firmware: 'bios', start: true })
  let id = ''
  const ours = await elapsed(async () => {
    const { task, vmId } = await t.service.create(request, BY)
    id = vmId
    await finished(task.id)
  })
  const disk = join(root, 'volumes', 'bare.qcow2')
  const own = t.service
    .get(id)
    .vm.config.disks.map(({ volumeId }) => `s|${join(root, 'volumes', volumeId)}[^']*|${disk}|;`)
  const other = `${own.join('')} s/${id}/${crypto.randomUUID()}/g; s/<name>${name}</<name>bare</`
  await exec('sh', ['-c', `virsh -q dumpxml --inactive ${id} | sed "${other}" >${XML}`])
  await finished((await t.service.power(id, 'stop', BY)).id)
  await finished((await t.service.remove(id, true, BY)).id)

  // One virsh process for both commands, as the fastest script would do it.
  const create = hasDisk ? `qemu-img create -q -f qcow2 ${disk} ${DISK_GIB}G && ` : ''
  const bare = await elapsed(() => exec('sh', ['-c', `${create}virsh -q 'define ${XML}; start bare'`]))
  await exec('sh', ['-c', `virsh -q 'destroy bare; undefine bare'; rm -f ${disk}`])
  return { ours, bare }
}

// libvirt queries the features of QEMU when the first VM is defined, by any client.
await pair('first', true)
const pairs: Record<'plain' | 'withDisk', Pair[]> = { plain: [], withDisk: [] }
for (let index = 0; index < PAIRS; index++) {
  pairs.plain.push(await pair(`plain-${index}`, false))
  pairs.withDisk.push(await pair(`disk-${index}`, true))
}
process.stdout.write(JSON.stringify(pairs))
await t[Symbol.asyncDispose]()
await rm(directory, { recursive: true })
