import { readFile } from 'node:fs/promises'
import { z } from 'zod'
import { CLUSTER_PORTS } from './cluster/tcp-ports.ts'

const Port = z.number().int().min(0).max(65_535)
const Path = z.string().startsWith('/')

/** Settings of the process, validated before anything starts. The appliance runs on the defaults. */
export const Config = z.strictObject({
  /** `sim`: the real service on simulated drivers, without root and without hardware. */
  mode: z.enum(['appliance', 'sim']).default('appliance'),
  listen: z
    .strictObject({
      address: z.string().default('::'),
      port: Port.default(443),
      /** Port that redirects plain HTTP to HTTPS; null disables it. */
      redirectPort: Port.nullable().default(80),
    })
    .prefault({}),
  /** Databases, certificate and setup code. */
  stateDir: Path.default('/var/lib/limiquantix'),
  /** Files that are generated at run time: console text, DHCP configuration. */
  runDir: Path.default('/run/limiquantix'),
  poolDir: Path.default('/srv/local'),
  /** Built user interface; null serves only the API. */
  uiDir: Path.nullable().default('/usr/share/limiquantix/ui'),
  /** Public keys that updates are verified with. `withdrawn.pub` and `feed-url` are read from the same directory. */
  updateKeyFile: Path.default('/usr/lib/limiquantix/update.pub'),
  uplinkBridge: z.string().max(15).default('br-uplink'),
  logLevel: z.enum(['debug', 'info', 'warn', 'error', 'silent']).default('info'),
  /** Additional origins that may use a session: the UI's development server. */
  allowedOrigins: z.array(z.url()).default([]),
  /** Validates every response against its schema, for development and tests. */
  validateResponses: z.boolean().default(false),
  cluster: z
    .strictObject({
      ports: z.strictObject({ api: Port, store: Port, storePeers: Port, gossip: Port }).default(CLUSTER_PORTS),
      /** Whether hosts on the network find this one, and it finds them. */
      discovery: z.boolean().default(true),
      /** Directory with etcd and serf, where this service starts them itself: in development and in tests. */
      tools: Path.optional(),
    })
    .prefault({}),
  sim: z
    .strictObject({
      /** Virtual machines to begin with. */
      seed: z.number().int().min(0).max(20_000).default(40),
      /** The host is one of the demo of `make dev`: it differs from the others, and the first one has images. */
      demo: z.boolean().default(false),
      /** Names of the hosts, from which their ids follow. The service runs on the first, and looks after all. */
      hosts: z.array(z.string()).min(1).optional(),
      /** How long a host is away when it reboots, in milliseconds. */
      rebootMs: z.number().int().min(0).default(20_000),
      /** Pools and hypervisors take no time. */
      instant: z.boolean().default(false),
      /** Alerts are checked as seldom as on a real host, for measurements. */
      realIntervals: z.boolean().default(false),
      /** Percentage of driver calls that fail. */
      chaos: z.number().min(0).max(100).default(0),
      /** The hosts run a live system, and the first one can be installed. */
      live: z.boolean().default(false),
      /** The hosts run in an emulator. */
      emulated: z.boolean().default(false),
    })
    .prefault({}),
})
export type Config = z.output<typeof Config>

/** Reads a JSON file of settings; throws with the path of what is wrong in it. */
export async function readConfig(path: string | undefined, overrides: z.input<typeof Config> = {}): Promise<Config> {
  const file: unknown = path === undefined ? {} : JSON.parse(await readFile(path, 'utf8'))
  const result = Config.safeParse({ ...z.looseObject({}).parse(file), ...overrides })
  if (result.success) return result.data
  throw new Error(`${path ?? 'settings'}: ${z.prettifyError(result.error)}`)
}
