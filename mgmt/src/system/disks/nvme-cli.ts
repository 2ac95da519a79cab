import { z } from 'zod'
import { runOutside } from '../systemd/run-outside.ts'
import { startUnit } from '../systemd/systemctl.ts'

type Portal = { address: string; port: number }
type Identity = { id: string; nqn: string }

/**
 * The kernel reconnects for ever, so that a disk keeps its device. With all paths down, I/O is queued for two minutes
 * before it fails, as in multipath.conf.
 */
const RECOVERY = ['--ctrl-loss-tmo=-1', '--reconnect-delay=5', '--fast_io_fail_tmo=120']

const DiscoveryLog = z.object({
  records: z.array(
    z.object({
      trtype: z.string(),
      subtype: z.string(),
      subnqn: z.string().trim(),
      traddr: z.string().trim(),
      trsvcid: z.string(),
    }),
  ),
})

/** The log also lists discovery services, and ports of other transports. */
export function parseDiscoveryLog(json: string): { nqn: string; portal: Portal }[] {
  return DiscoveryLog.parse(JSON.parse(json))
    .records.filter(({ trtype, subtype }) => trtype === 'tcp' && subtype === 'nvme subsystem')
    .map(({ subnqn, traddr, trsvcid }) => ({ nqn: subnqn, portal: { address: traddr, port: Number(trsvcid) } }))
}

async function overTcp(command: readonly string[], host: Identity, portal: Portal, signal: AbortSignal) {
  await startUnit('modprobe@nvme_tcp.service')
  const path = ['--transport=tcp', `--traddr=${portal.address}`, `--trsvcid=${portal.port}`]
  const args = [...command, ...path, `--hostnqn=${host.nqn}`, `--hostid=${host.id}`]
  return (await runOutside('nvme', args, { network: true, capabilities: ['CAP_SYS_ADMIN'], signal })).stdout
}

export const discover = async (host: Identity, portal: Portal, signal: AbortSignal) =>
  parseDiscoveryLog(await overTcp(['discover', '--output-format=json'], host, portal, signal))

export async function connect(host: Identity, nqn: string, portal: Portal, signal: AbortSignal): Promise<void> {
  await overTcp(['connect', `--nqn=${nqn}`, ...RECOVERY], host, portal, signal)
}

export async function disconnect(controller: string): Promise<void> {
  await runOutside('nvme', ['disconnect', `--device=${controller}`])
}
