import { readFileSync } from 'node:fs'
import { withDiskWriter } from '../../mgmt/src/system/disks/disk-writer.ts'
import { cpuTimeMs } from '../../mgmt/src/testing/cpu-time.ts'
import { createVsphereDriver } from '../../mgmt/src/vmware/sources/source.driver.vsphere.ts'

/** The vSphere client in a process without its peer. usage: vsphere.child.ts CONFIG [VM VOLUME] */

export interface Measured {
  seconds: number
  cpuSeconds: number
  /** The most CPU time that the main thread has used between two turns of a timer. */
  stallMs: number
  peakMiB: number
  vms: number
}

const [config = '', vmId, path] = process.argv.slice(2)
const signal = AbortSignal.timeout(600_000)
const source = createVsphereDriver().connect(JSON.parse(config))

async function measure(work: () => Promise<number>): Promise<Measured> {
  const [start, cpuAtStart] = [performance.now(), process.cpuUsage()]
  let [last, stallMs] = [cpuTimeMs(), 0]
  const tick = () => {
    stallMs = Math.max(stallMs, cpuTimeMs() - last)
    last = cpuTimeMs()
  }
  using _timer = setInterval(tick, 5)
  const vms = await work()
  tick()
  const { user, system } = process.cpuUsage(cpuAtStart)
  const peakKiB = Number(/VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1])
  return {
    seconds: (performance.now() - start) / 1000,
    cpuSeconds: (user + system) / 1e6,
    stallMs,
    peakMiB: peakKiB / 1024,
    vms,
  }
}

async function copy(vmId: string, path: string): Promise<Measured> {
  await using lease = await source.exportDisks(vmId, null, signal)
  return await measure(async () => {
    await withDiskWriter({ path, format: 'qcow2' }, { signal }, async writer => {
      for await (const { offset, data } of lease.disks[0]?.read() ?? []) await writer.write(offset, data)
    })
    return 1
  })
}

const measured =
  vmId && path ? await copy(vmId, path) : await measure(async () => (await source.inventory(signal)).vms.length)
await source.close()
process.stdout.write(JSON.stringify(measured))
