import { z } from 'zod'
import { exec } from '../exec.ts'
import { type Administration, type Command, commands, type OsdUse, osdsIn } from './ceph.ts'

/** What the monitors know without a manager, and how they elect their leader. */

const MonitorMap = z.object({
  mons: z.array(z.object({ name: z.string() })),
  election_strategy: z.number(),
  // Ceph 18 prints this key with its colon.
  'disallowed_leaders: ': z.string().optional(),
  disallowed_leaders: z.string().optional(),
})
const QuorumStatus = z.object({ quorum_names: z.array(z.string()), monmap: MonitorMap })
const OsdStates = z.object({ osds: z.array(z.object({ osd: z.number(), state: z.array(z.string()) })) })
const CONNECTIVITY = 3

export interface MonitorView {
  monitors: string[]
  quorum: string[]
  electsByConnectivity: boolean
  disallowedLeaders: string[]
  /** An OSD that is held has the flag `noup`. */
  osds: (OsdUse & { isHeld: boolean })[]
}

export async function readMonitorView(at: Administration, timeoutMs?: number): Promise<MonitorView> {
  const asked = [{ prefix: 'quorum_status' }, { prefix: 'osd dump' }, { prefix: 'osd tree' }]
  const [status, dump, tree] = await commands(at, asked, { timeoutMs })
  const { quorum_names: quorum, monmap } = QuorumStatus.parse(status)
  const held = OsdStates.parse(dump).osds.flatMap(({ osd, state }) => (state.includes('noup') ? osd : []))
  return {
    monitors: monmap.mons.map(({ name }) => name),
    quorum,
    electsByConnectivity: monmap.election_strategy === CONNECTIVITY,
    disallowedLeaders: (monmap.disallowed_leaders ?? monmap['disallowed_leaders: '])?.match(/\w+/g) ?? [],
    osds: osdsIn(tree).map(osd => ({ ...osd, isHeld: held.includes(osd.id) })),
  }
}

/**
 * The commands that make a monitor the tiebreaker. It reaches both sides of a split, so as the leader it would keep both
 * in the quorum, and with classic elections the sides would depose each other without end.
 */
export function tiebreakerCommands(view: MonitorView, tiebreaker: string | undefined): Command[] {
  const former = view.disallowedLeaders.filter(name => name !== tiebreaker && view.monitors.includes(name))
  const allow = former.map(name => ({ prefix: 'mon rm disallowed_leader', name }))
  if (tiebreaker === undefined || view.disallowedLeaders.includes(tiebreaker)) return allow
  return [
    ...allow,
    // By default, an OSD waits 30 s for a lost monitor before it asks another one.
    { prefix: 'config set', who: 'osd', name: 'mon_client_ping_interval', value: '2' },
    { prefix: 'config set', who: 'osd', name: 'mon_client_ping_timeout', value: '8' },
    ...(view.electsByConnectivity ? [] : [{ prefix: 'mon set election_strategy', strategy: 'connectivity' }]),
    { prefix: 'mon add disallowed_leader', name: tiebreaker },
  ]
}

const LocalStatus = z.object({ state: z.string(), monmap: MonitorMap })

/** All monitors, according to one on this host that finds too few of them; undefined when it finds enough. */
export async function monitorsWithoutQuorum(name: string): Promise<string[] | undefined> {
  const { stdout } = await exec('ceph', ['--admin-daemon', `/run/ceph/ceph-mon.${name}.asok`, 'mon_status'])
  const { state, monmap } = LocalStatus.parse(JSON.parse(stdout))
  return ['probing', 'electing'].includes(state) ? monmap.mons.map(each => each.name) : undefined
}
