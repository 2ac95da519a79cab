import { execFile } from 'node:child_process'
import { randomFillSync } from 'node:crypto'
import { mkdtempDisposable, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createVsphereDriver } from '../../mgmt/src/vmware/sources/source.driver.vsphere.ts'
import { inRepo } from '../lib/paths.ts'
import { type PeerVm, startVspherePeer, type VspherePeer } from '../lib/vsphere/peer.ts'
import { encodeVmdkStream, GRAIN_BYTES } from '../lib/vsphere/vmdk-stream.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'
import type { Measured } from './vsphere.child.ts'

const DATA_MIB = sized(768, 4)
const DISK_BYTES = 2 * DATA_MIB * 2 ** 20
const ROUNDS = sized(3, 1)
const VMS = sized(5000, 120)

const run = (program: string, ...args: string[]) =>
  promisify(execFile)(program, args, { env: { ...process.env, LIMIQUANTIX_SANDBOX: 'off' } })

const inClient = async ({ config }: VspherePeer, ...args: string[]): Promise<Measured> =>
  JSON.parse(
    (await run(process.execPath, inRepo('tests/bench/vsphere.child.ts'), JSON.stringify(config), ...args)).stdout,
  )

/** Every other 4 MiB are in use, with data that compresses to about half. */
function* grains() {
  const data = Buffer.alloc(GRAIN_BYTES, 'a line of a log file\n')
  for (let offset = 0; offset < DISK_BYTES; offset += GRAIN_BYTES)
    if (offset % 2 ** 23 < 2 ** 22) yield { offset, data: randomFillSync(data, 0, GRAIN_BYTES / 2) }
}

/** Through a file, because qemu-img begins with the tables at the end of the stream. Like ours, its result is flushed. */
async function secondsWithCurl(peer: VspherePeer, vm: PeerVm, volume: string): Promise<number> {
  await using _lease = await createVsphereDriver().connect(peer.config).exportDisks(vm.ref, null, AbortSignal.any([]))
  const [url, download] = [`https://${peer.config.address}/nfc/${peer.leases(vm)[0]?.id}/disk-0.vmdk`, `${volume}.vmdk`]
  const start = performance.now()
  await run('curl', '--silent', '--fail', '--insecure', '--noproxy', '*', '--output', download, url)
  await run('qemu-img', 'convert', '-f', 'vmdk', '-O', 'qcow2', '-t', 'none', download, volume)
  const seconds = (performance.now() - start) / 1000
  await rm(download)
  return seconds
}

async function copyFigures(peer: VspherePeer, vm: PeerVm): Promise<Figure[]> {
  await using directory = await mkdtempDisposable(inRepo('build/vsphere-'))
  const at = (name: string) => join(directory.path, name)
  await writeFile(at('stream'), encodeVmdkStream(DISK_BYTES, grains()), { flush: true })
  for (const disk of vm.disks) disk.streamFile = at('stream')
  const ours: Measured[] = []
  const theirs: number[] = []
  for (let round = 0; round < ROUNDS; round++) {
    theirs.push(await secondsWithCurl(peer, vm, at('theirs')))
    await run('qemu-img', 'create', '-f', 'qcow2', at('ours'), `${DISK_BYTES}`)
    ours.push(await inClient(peer, vm.ref, at('ours')))
    await run('qemu-img', 'compare', at('ours'), at('theirs'))
    for (const name of ['ours', 'theirs']) await rm(at(name))
  }
  const rate = (seconds: number[]) => DATA_MIB / (seconds.toSorted((a, b) => a - b)[ROUNDS >> 1] ?? Number.NaN)
  const [ourRate, theirRate] = [rate(ours.map(each => each.seconds)), rate(theirs)]
  const note = `${ourRate.toFixed(0)} MiB/s against ${theirRate.toFixed(0)} MiB/s, median of ${ROUNDS} exports of ${DATA_MIB} MiB from the simulator on loopback`
  return [
    figure(
      {
        key: 'vsphereCopy',
        what: 'copy from vSphere, against curl and qemu-img convert',
        goal: '≥ 0.9 ×',
        unit: '×',
        note,
      },
      ourRate / theirRate,
      { atLeast: 0.9 },
    ),
    figure(
      {
        key: 'vsphereCopyMiB',
        what: 'memory for that copy',
        goal: '≤ 256 MiB',
        unit: 'MiB',
        note: 'peak of a process with only the client, without qemu-nbd',
      },
      Math.max(...ours.map(each => each.peakMiB)),
      { atMost: 256 },
    ),
  ]
}

async function inventoryFigures(peer: VspherePeer): Promise<Figure[]> {
  peer.faults.vmCopies = VMS
  const { vms, cpuSeconds, stallMs } = await inClient(peer)
  if (vms !== VMS) throw new Error(`${vms} of ${VMS} VMs were read`)
  return [
    figure(
      {
        key: 'vsphereInventoryS',
        what: `reading ${VMS} VMs from vCenter, CPU time`,
        goal: '≤ 15 s',
        unit: 's',
        note: 'two disks and one adapter each; without their assessment',
      },
      cpuSeconds,
      { atMost: 15 },
    ),
    figure(
      {
        key: 'vsphereStallMs',
        what: 'longest stall meanwhile',
        goal: '≤ 100 ms',
        unit: 'ms',
        note: 'CPU time of the main thread',
      },
      stallMs,
      { atMost: 100 },
    ),
  ]
}

/** The vSphere client against govmomi's simulator. It says nothing about the speed of a real ESXi host. */
export async function benchVsphere(): Promise<Figure[]> {
  const peer = await startVspherePeer()
  try {
    const vm = await peer.addVm({ name: 'bench', disks: [DISK_BYTES, DISK_BYTES], power: 'off' })
    return [...(await copyFigures(peer, vm)), ...(await inventoryFigures(peer))]
  } finally {
    await peer.close()
  }
}
