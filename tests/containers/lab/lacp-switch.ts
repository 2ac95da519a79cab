import { until } from '../../lib/wait.ts'
import { soon } from '../../system/three-hosts.ts'

const CARDS = ['lag0', 'lag1']
const portOf = (card: string) => `switch-${card}`

/** A switch with LACP inside a host, between two new network cards and its cable. `run` runs a command there. */
export function lacpSwitch(run: (command: string) => Promise<string>) {
  return {
    cards: CARDS,
    /** The service sees no cards in a container, so the management network is changed by the script that it would run. */
    async connect(address: string): Promise<void> {
      for (const card of CARDS) {
        await run(`ip link add ${card} type veth peer name ${portOf(card)}; mkdir -p /run/lab-cards/${card}/device`)
        await run(`ln -s /sys/class/net/${card}/{type,address,carrier} /run/lab-cards/${card}/`)
        // A port of a switch receives nothing itself.
        for (const end of [card, portOf(card)])
          await run(
            `ip link set ${end} addrgenmode none up; nft 'add chain netdev lab ${end} { type filter hook ingress device ${end} priority 0; policy drop; }'`,
          )
      }
      const bond = `${CARDS.map(portOf).join(' ')} bond_mode=balance-tcp lacp=active other_config:lacp-time=fast`
      await run(`ovs-vsctl add-br lab-switch -- add-bond lab-switch lab-bond ${bond}`)
      const plan = `${CARDS.map(card => `card ${card}\\n`).join('')}bond 802.3ad\\n\\n[Network]\\nAddress=${address}/24\\nGateway=10.0.2.2\\n`
      await run(
        `printf '${plan}' >/run/limiquantix/uplink.plan; SYS_CLASS_NET=/run/lab-cards /usr/lib/limiquantix/uplink`,
      )
      await run('ovs-vsctl add-port lab-switch eth0')
    },
    async untilAllAreUsed(): Promise<void> {
      const areUsed = async () => !/^member \S+: disabled/m.test(await run('ovs-appctl bond/show'))
      await until('both ends use both links', areUsed, soon)
    },
    /** The link keeps its carrier. */
    async setSilent(card: string, isSilent: boolean): Promise<void> {
      for (const end of [card, portOf(card)]) {
        const chain = `chain netdev lab silent-${end}`
        await run(
          `nft '${isSilent ? `add ${chain} { type filter hook egress device ${end} priority 0; policy drop; }` : `delete ${chain}`}'`,
        )
      }
    },
  }
}
