import { expect, it, onTestFinished } from 'vitest'
import type { SecurityGroup } from '../../../mgmt/src/network/security/security-group.schema.ts'
import { parseConnections } from '../../../mgmt/src/system/network/ovs-conntrack.ts'
import { HOST_NAME } from '../../system/context.ts'
import { chooser, PROBED_PORTS, randomRules } from '../../system/random-rules.ts'
import { IS_FULL, LONG, OUTSIDE, UPLINK } from '../../system/routed-site.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import type { Reply, Service } from './peer.child.ts'
import { ADDRESSES, INTERNAL, type PeerName, type TrafficSite, VMS, type VmName } from './site.ts'

const SEED = Number(process.env.SEED ?? 61_001)
const ROUNDS = Number(process.env.ROUNDS ?? (IS_FULL ? 40 : 8))
const NEW_CONNECTIONS = 12
const PROTOCOLS = ['tcp', 'udp'] as const
/** The external addresses between which the router changes. */
const EXTERNAL = [OUTSIDE.router, '10.0.2.203']
/** Forwards use `FORWARDED`, and load balancers `BALANCED`. */
const [FORWARDED = 0, BALANCED = 0] = PROBED_PORTS
const UNUSED = ['10.90.1.77', '10.90.2.77']
const CIDRS = ['10.90.1.0/24', '10.90.2.0/24', '10.0.2.192/28', '10.0.2.220/32', '0.0.0.0/0']

/** What the edits have configured, from which the test knows who has to respond without asking the product. */
interface Model {
  external: string
  floating: VmName | undefined
  forward: { vmId: VmName; targetPort: number } | undefined
  balancers: string[]
  backends: VmName[]
}

interface Probe {
  from: PeerName
  service: Service
  isStanding?: true
  ask(): Promise<Reply | undefined>
}

function configOf({ external, floating, forward, balancers }: Model) {
  return {
    uplink: { ...UPLINK, address: `${external}/24` },
    floatingIps: floating ? [{ address: OUTSIDE.floating, vmId: floating }] : [],
    portForwards: forward ? PROTOCOLS.map(protocol => ({ protocol, port: FORWARDED, ...forward })) : [],
    loadBalancers: balancers.flatMap((address, index) =>
      PROTOCOLS.map(protocol => ({ name: `${protocol}-${index}`, address, protocol, port: BALANCED, tags: ['pool'] })),
    ),
  }
}

function respondersOf(model: Model, { address, port }: Service): (string | undefined)[] {
  if (address === OUTSIDE.floating) return [model.floating]
  if (address === model.external && port === FORWARDED) return [model.forward?.vmId]
  if (model.balancers.includes(address) && port === BALANCED) return model.backends
  return Object.entries(ADDRESSES).flatMap(([name, own]) => (own === address ? name : []))
}

const offeredBy = ({ external, floating, balancers }: Model) => [
  external,
  ...balancers,
  ...(floating ? [OUTSIDE.floating] : []),
]

/** An address that the router has given up is part of the physical network again, which the trace does not check. */
const isVacant = (model: Model, { address }: Service) =>
  [...EXTERNAL, OUTSIDE.floating, OUTSIDE.balancer].includes(address) && !offeredBy(model).includes(address)

export function randomEditsStage(hosts: ContainerHosts, site: TrafficSite): void {
  const choose = chooser(SEED)
  const model: Model = { external: OUTSIDE.router, floating: 'web', forward: undefined, balancers: [], backends: [] }
  const groupIds: string[] = []
  const another = <T>(current: T, choices: readonly T[]) => choose(choices.filter(each => each !== current))

  const edits: Record<string, () => unknown> = {
    floating() {
      model.floating = another(model.floating, [...VMS, undefined])
    },
    forward() {
      const vmId = another(model.forward?.vmId, [...VMS, undefined])
      model.forward = vmId && { vmId, targetPort: choose([FORWARDED, FORWARDED, BALANCED]) }
    },
    balancers() {
      model.balancers = choose([[INTERNAL, OUTSIDE.balancer], [INTERNAL, OUTSIDE.balancer], [INTERNAL], []])
    },
    async backends() {
      const name = choose(VMS)
      const joins = !model.backends.includes(name)
      model.backends = joins ? [...model.backends, name] : model.backends.filter(each => each !== name)
      await site.tag(name, joins ? ['pool'] : [])
    },
    external() {
      model.external = another(model.external, EXTERNAL)
    },
    async rules() {
      const [id, vmIds] = choose([
        [groupIds[0], ['web']],
        [groupIds[1], ['app-1', 'app-2']],
      ])
      const rules = randomRules(choose, groupIds, CIDRS)
      await hosts.api.change('PATCH', `/api/v1/security-groups/${id}`, { vmIds: choose([vmIds, vmIds, []]), rules })
    },
    gateway: () => site.change({ preferredHostId: site.hostId(choose([HOST_NAME, BRAVO.name])) }),
  }

  const tracked = async () => (await Promise.all([HOST_NAME, BRAVO.name].map(site.tracked))).join('\n')

  /** A server's late datagram can open a connection that an inbound rule allows. The client's datagrams are then replies. */
  const isReversed = async ({ from, service, isStanding }: Probe) =>
    isStanding &&
    parseConnections(await tracked()).some(
      ({ protocol, source, sourcePort, destination }) =>
        protocol === 'udp' &&
        source === service.address &&
        sourcePort === service.port &&
        destination === ADDRESSES[from],
    )

  /** Undefined when the trace and the packets agree. A verdict of `unknown` allows both outcomes. */
  const disagreement = async (probe: Probe) => {
    const { from, service, ask } = probe
    const [{ verdict, steps }, reply] = await Promise.all([site.trace(from, service), ask()])
    const source = from === model.floating ? OUTSIDE.floating : model.external
    const isRight = reply
      ? (verdict !== 'blocked' || (await isReversed(probe))) &&
        respondersOf(model, service).includes(reply.name) &&
        (reply.name !== 'client' || reply.source === source)
      : verdict !== 'passes' || isVacant(model, service)
    const texts = steps.map(({ text }) => text).join(' ')
    return isRight
      ? undefined
      : `${from} to ${JSON.stringify(service)} got ${JSON.stringify(reply)}; ${verdict}: ${texts}`
  }

  /** An edit takes a moment to reach all hosts, so probes that disagree are repeated. */
  const expectAgreement = async (probes: readonly Probe[], history: readonly string[]) => {
    let open = probes
    const disagreements = async () => {
      const found = await Promise.all(open.map(disagreement))
      open = open.filter((_, index) => found[index] !== undefined)
      return found.filter(Boolean)
    }
    const message = `after ${history.join(', ')}, with ${JSON.stringify(model)}`
    await expect.poll(disagreements, { timeout: BUSY_MS / 2, interval: 500, message }).toEqual([])
  }

  const newConnection = (): Probe => {
    const from = choose([...VMS, 'client'] as const)
    const offered = [model.external, OUTSIDE.floating, ...model.balancers]
    const others = from === 'client' ? [] : [...Object.values(ADDRESSES), ...UNUSED]
    const address = another(ADDRESSES[from], [...offered, ...offered, ...others])
    const service = { protocol: choose(PROTOCOLS), address, port: choose([FORWARDED, BALANCED]) }
    return { from, service, ask: () => site.peer(from).call('probe', service) }
  }

  const flow = async (from: PeerName, address: string, port: number): Promise<Probe> => {
    const service = { protocol: 'udp', address, port } as const
    const replies = await site.openFlows(from, service)
    return { from, service, isStanding: true, ask: async () => (await replies())[0] }
  }

  it(`does what the trace says after random edits under traffic (ROUNDS=${ROUNDS} SEED=${SEED})`, LONG, async () => {
    for (const name of ['front-end', 'back-end'])
      groupIds.push((await hosts.api.post<SecurityGroup>('/api/v1/security-groups', { name })).id)
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') console.log(await tracked())
      for (const id of groupIds) await hosts.api.change('PATCH', `/api/v1/security-groups/${id}`, { vmIds: [] })
      await site.change(configOf({ ...model, external: OUTSIDE.router }))
      for (const name of VMS) await site.tag(name, [])
    })
    await site.change(configOf(model))
    const flows = [
      await flow('client', OUTSIDE.floating, BALANCED),
      await flow('client', OUTSIDE.router, FORWARDED),
      await flow('client', OUTSIDE.balancer, BALANCED),
      await flow('web', ADDRESSES.client, BALANCED),
      await flow('web', INTERNAL, BALANCED),
      await flow('app-1', OUTSIDE.router, FORWARDED),
      await flow('app-1', OUTSIDE.floating, BALANCED),
      await flow('app-2', ADDRESSES.client, BALANCED),
      await flow('app-2', INTERNAL, BALANCED),
    ]
    const history: string[] = []
    for (let round = 0; round < ROUNDS; round++) {
      const names = Object.keys(edits).filter(() => choose([true, false]))
      for (const name of names) await edits[name]?.()
      history.push(names.join('+'))
      await site.change(configOf(model))
      // The trace needs a VM or a router at one end.
      const isTraceable = ({ from, service }: Probe) => from !== 'client' || offeredBy(model).includes(service.address)
      const probes = [...flows, ...Array.from({ length: NEW_CONNECTIONS }, newConnection)]
      await expectAgreement(probes.filter(isTraceable), history)
    }
  })
}
