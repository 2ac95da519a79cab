import type { VmSpec } from '../vm.driver.ts'

/**
 * Earlier versions gave an adapter on an untagged network a switch port without any VLAN setting, which carries every
 * VLAN. Such adapters remain in definitions, in snapshots with memory, and in VMs that arrive from those versions. Pure.
 */

type Nic = Pick<VmSpec['nics'][number], 'mac' | 'bridge' | 'vlan'>

const wantedFor = (nic: Nic, wanted: readonly Nic[]) =>
  wanted.find(({ mac, bridge }) => mac === nic.mac && bridge === nic.bridge)

/** True when an adapter carries VLANs that its network does not have. */
export const hasOpenPort = (found: readonly Nic[], wanted: readonly Nic[]): boolean =>
  found.some(nic => nic.vlan === null && (wantedFor(nic, wanted)?.vlan ?? null) !== null)

/** The adapters as this version would have defined them: the difference must not be reported as an external change. */
export const withCurrentDefaults = <T extends Nic>(found: readonly T[], wanted: readonly Nic[]): T[] =>
  found.map(nic => (nic.vlan === null && wantedFor(nic, wanted)?.vlan === 0 ? { ...nic, vlan: 0 } : nic))
