import { tcpControllers } from '../../system/disks/nvme.sysfs.ts'
import * as nvme from '../../system/disks/nvme-cli.ts'
import { ExecError } from '../../system/exec.ts'
import { responds } from '../../system/network/reach.ts'
import type { Portal } from '../iscsi/iscsi.rules.ts'
import { type NvmeDriver, notResponding, rejected } from './nvme.driver.ts'
import { hostNqnOf } from './nvme.rules.ts'

const PROBE_MS = 5_000

const identityOf = (id: string) => ({ id, nqn: hostNqnOf(id) })

async function through<T>(portal: Portal, work: () => Promise<T>): Promise<T> {
  // The kernel would wait for minutes, and connect no other path meanwhile.
  if (!(await responds(portal.address, PROBE_MS, portal.port))) throw notResponding(portal)
  try {
    return await work()
  } catch (error) {
    if (!(error instanceof ExecError) || error.aborted) throw error
    throw (error.timedOut || /connection refused/i.test(error.stderr) ? notResponding : rejected)(portal, error)
  }
}

/** The machine that this process runs on. */
export const createLinuxNvmeDriver = (): NvmeDriver => ({
  discover: (hostId, portal, signal) => through(portal, () => nvme.discover(identityOf(hostId), portal, signal)),
  controllers: async hostId => (await tcpControllers()).filter(({ hostNqn }) => hostNqn === hostNqnOf(hostId)),
  connect: (hostId, path, signal) => through(path, () => nvme.connect(identityOf(hostId), path.nqn, path, signal)),
  disconnect: (_hostId, controller) => nvme.disconnect(controller),
})
