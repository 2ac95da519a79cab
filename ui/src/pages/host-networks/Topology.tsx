import type { ReactNode } from 'react'
import type { HostNetworkConfig, HostNetworkState, Network } from '../../../../mgmt/api-types.ts'
import {
  addressOf,
  interfacesOf,
  isSameName,
  named,
} from '../../../../mgmt/src/network/host-networks/host-network.rules.ts'
import { Badge, type Tone } from '../../ui/Badge.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { cx } from '../../util/cx.ts'
import { segmentOf } from '../networks/network-view.ts'
import { LINK_VIEWS, linkText, MANAGEMENT_UPLINK, PURPOSES, vlanText } from './host-network-view.ts'

type Item = { name: string; detail: string; badge: ReactNode; tone?: Tone }

const BORDERS: Partial<Record<Tone, string>> = { warn: 'border-warn', bad: 'border-bad', neutral: 'border-dashed' }

function Box({ item, className }: { item: Item; className?: string }) {
  return (
    <div className={cx('min-w-0 flex-1 rounded-md border px-3 py-1.5', BORDERS[item.tone ?? 'ok'], className)}>
      <div className="flex flex-wrap items-center justify-between gap-x-2">
        <span className="truncate font-medium">{item.name}</span>
        <span className="flex flex-wrap gap-1 text-xs">{item.badge}</span>
      </div>
      <div className="text-xs text-ink-3">{item.detail}</div>
    </div>
  )
}

/** Boxes on one side of an uplink, each with a line to it. */
function Side({ label, items, isLeft }: { label: string; items: readonly Item[]; isLeft?: boolean }) {
  return (
    <ul aria-label={label} className="flex min-w-0 flex-col justify-center gap-2">
      {items.map(item => (
        <li key={`${item.name} ${item.detail}`} className={cx('flex items-center', !isLeft && 'flex-row-reverse')}>
          <Box item={item} />
          <span aria-hidden className="w-6 shrink-0 border-t-2 border-line-strong max-md:hidden" />
        </li>
      ))}
    </ul>
  )
}

function Row({ uplink, networks, interfaces }: { uplink: Item; networks: Item[]; interfaces: Item[] }) {
  return (
    <section aria-label={uplink.name} className="grid gap-y-2 py-3 md:grid-cols-[5fr_3fr_4fr]">
      <Side label="Networks" items={networks} isLeft />
      <Box item={uplink} className="flex flex-col justify-center bg-sunken" />
      <Side label="Network interfaces" items={interfaces} />
    </section>
  )
}

type Props = { hostId: string; state: HostNetworkState; config: HostNetworkConfig; networks: readonly Network[] }

/** The networks of a host, the uplinks that carry them, and the interfaces of each uplink. */
export function Topology({ hostId, state, config, networks }: Props) {
  const interfaceItem = (name: string): Item => {
    const found = named(state.interfaces, name)
    const tone = found?.up ? 'ok' : 'bad'
    const badge = <StateBadge tone={tone} label={found ? linkText(found) : 'Missing'} />
    return { name, detail: found ? `${found.mac} · MTU ${found.mtu}` : '', badge, tone }
  }
  const networksOn = (uplink: string | null): Item[] => [
    ...config.networks
      .filter(network => isSameName(network.uplink, uplink))
      .map(network => ({
        name: network.name,
        detail: [addressOf(network, hostId) ?? 'No address', vlanText(network.vlan), `MTU ${network.mtu}`].join(' · '),
        badge: network.purposes.map(purpose => (
          <Badge key={purpose} tone="info">
            {PURPOSES[purpose].label}
          </Badge>
        )),
        tone: LINK_VIEWS[named(state.networks, network.name)?.status ?? 'active'].tone,
      })),
    ...networks
      .filter(({ config: each }) => each.type === 'bridged' && isSameName(each.uplink, uplink))
      .map(network => ({ name: network.name, detail: segmentOf(network), badge: <Badge>VMs</Badge> })),
  ]
  const linksText = (count: number, mode: string | null) =>
    count > 1 ? `Bond, ${mode}` : count === 1 ? 'Single interface' : 'No interface'

  const { management } = state
  const health = management.status && LINK_VIEWS[management.status]
  const own: Item = {
    name: 'Management network',
    detail: [...management.addresses.map(cidr => cidr.split('/')[0]), vlanText(management.vlan)].join(' · '),
    badge: null,
  }
  const used = [...management.interfaces, ...config.uplinks.flatMap(uplink => interfacesOf(uplink, hostId))]
  const unused = state.interfaces.filter(({ name }) => !used.includes(name))
  return (
    <div className="divide-y">
      <Row
        uplink={{
          name: MANAGEMENT_UPLINK,
          detail: linksText(management.interfaces.length, management.bondMode),
          badge: health && <StateBadge {...health} />,
          tone: health?.tone ?? 'ok',
        }}
        networks={[own, ...networksOn(null)]}
        interfaces={management.interfaces.map(interfaceItem)}
      />
      {config.uplinks.map(uplink => {
        const names = interfacesOf(uplink, hostId)
        const view = LINK_VIEWS[named(state.uplinks, uplink.name)?.status ?? 'unconfigured']
        const detail = linksText(names.length, uplink.bondMode)
        return (
          <Row
            key={uplink.name}
            uplink={{ name: uplink.name, detail, badge: <StateBadge {...view} />, tone: view.tone }}
            networks={networksOn(uplink.name)}
            interfaces={names.map(interfaceItem)}
          />
        )
      })}
      {unused.length > 0 && (
        <p className="py-3 text-ink-2">
          Unused interfaces: {unused.map(each => `${each.name} (${linkText(each)})`).join(', ')}
        </p>
      )}
    </div>
  )
}
