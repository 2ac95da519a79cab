import { expect } from 'vitest'
import { type EditForm, NAME } from './row.ts'

const UPLINK = { name: 'fast', hosts: [{ hostId: '{host}', interfaces: ['enp66s0f0'] }] }
const NETWORK = {
  name: 'san',
  purposes: ['storage'],
  vlan: 30,
  subnet: '10.30.0.0/24',
  hosts: [{ hostId: '{host}', address: '10.30.0.5' }],
}

export const HOST_FORMS: Record<string, EditForm> = {
  'the time': {
    source: 'hosts/time/TimeTab',
    open: ['/hosts/{host}?tab=time'],
    mine: ['Time servers', 'localhost', { ntpServers: ['localhost'] }],
    theirs: ['PUT', '/hosts/{host}/time', { timeZone: 'Europe/Zurich', ntpServers: [] }],
  },
  'a UPS': {
    source: 'hosts/ups/UpsDialog',
    open: ['/hosts/{host}', 'Configure UPS'],
    mine: ['Time on battery', '17', { batteryMinutes: 17 }],
    theirs: ['PUT', '/hosts/{host}/ups', { devices: [], batteryPercent: 44 }],
  },
  'log forwarding': {
    source: 'hosts/logs/ForwardDialog',
    open: ['/hosts/{host}?tab=logs', 'Forward logs'],
    mine: ['Server', 'localhost', { server: 'localhost' }],
    theirs: ['PUT', '/hosts/{host}/log-forwarding', { enabled: false, server: '', port: 6515, priority: 3, ca: null }],
  },
  'the shutdown timeout': {
    source: 'hosts/GuestShutdownCard',
    open: ['/hosts/{host}'],
    mine: ['Shutdown timeout', '300', { timeoutSeconds: 300 }],
    theirs: ['PUT', '/hosts/{host}/guest-shutdown', { timeoutSeconds: 400 }],
    conflicts: true,
  },
  'the keyboard': {
    source: 'hosts/KeyboardCard',
    open: ['/hosts/{host}'],
    mine: ['Keyboard layout', 'German', { layout: 'de' }],
    theirs: ['PUT', '/hosts/{host}/keyboard', { layout: 'fr' }],
    conflicts: true,
  },
  'virtual functions': {
    source: 'hosts/hardware/VirtualFunctions',
    open: ['/hosts/{host}?tab=hardware'],
    mine: [
      'Virtual functions of 0000:41:00.1',
      '4',
      { pci: expect.arrayContaining([expect.objectContaining({ virtualFunctions: { most: 64, present: 4 } })]) },
    ],
    theirs: ['PUT', '/hosts/{host}/hardware/virtual-functions', { address: '0000:41:00.1', count: 2 }],
    read: '/hosts/{host}/hardware',
    conflicts: true,
  },
  'the boot server': {
    source: 'hosts/netboot/ServingCard',
    open: ['/hosts/{host}?tab=network-boot'],
    mine: ['Machines without an answer file', 'disk', { unassigned: 'disk' }],
    theirs: ['PUT', '/hosts/{host}/network-boot', { enabled: true }],
  },
  'an NVMe subsystem': {
    source: 'hosts/nvme/SubsystemDialog',
    needs: [
      [
        'POST',
        '/nvme-subsystems',
        { name: 'flash', nqn: 'nqn.2026-12.com.example:flash', portals: ['192.0.2.40:4420'] },
      ],
    ],
    open: ['/hosts/{host}?tab=disks', 'Edit flash'],
    mine: NAME,
    theirs: ['PATCH', '/nvme-subsystems/flash', { portals: ['192.0.2.41:4420'] }],
  },
  'the tuning of an interface': {
    source: 'hosts/workarounds/TuningDialog',
    open: ['/hosts/{host}?tab=hardware', 'Edit enp65s0f0'],
    mine: ['TSO', 'off', { config: { interfaces: [{ tso: false, gro: false }] } }],
    theirs: ['PUT', '/hosts/{host}/interface-tuning', { config: { interfaces: [{ name: 'enp65s0f0', gro: false }] } }],
  },
  'an uplink': {
    source: 'host-networks/UplinkPanel',
    needs: [['PUT', '/cluster/host-networks', { config: { uplinks: [UPLINK] } }]],
    open: ['/host-networks', 'Edit fast'],
    mine: ['Name', 'mine', { config: { uplinks: [{ name: 'mine', mtu: 9000 }] } }],
    theirs: ['PUT', '/cluster/host-networks', { config: { uplinks: [{ ...UPLINK, mtu: 9000 }] } }],
  },
  'a host network': {
    source: 'host-networks/HostNetworkPanel',
    needs: [['PUT', '/cluster/host-networks', { config: { networks: [NETWORK] } }]],
    open: ['/host-networks', 'Edit san'],
    mine: ['Name', 'mine', { config: { networks: [{ name: 'mine', vlan: 31 }] } }],
    theirs: ['PUT', '/cluster/host-networks', { config: { networks: [{ ...NETWORK, vlan: 31 }] } }],
  },
  'the firewall': {
    source: 'hosts/network/FirewallForm',
    open: ['/hosts/{host}?tab=network'],
    mine: ['Allowed source networks', '127.0.0.0/8', { config: { sources: ['127.0.0.0/8'] } }],
    theirs: ['PUT', '/hosts/{host}/firewall', { config: { sources: ['127.0.0.0/16'] } }],
    conflicts: true,
  },
  'the management network': {
    source: 'hosts/network/NetworkTab',
    open: ['/hosts/{host}?tab=network'],
    mine: ['VLAN', '40', { config: { vlan: 40, card: 'enp65s0f1' } }],
    theirs: ['PUT', '/hosts/{host}/management-network', { config: { method: 'dhcp', card: 'enp65s0f1' } }],
  },
  'the name of a host': {
    source: 'hosts/network/HostNameCard',
    open: ['/hosts/{host}?tab=network'],
    mine: NAME,
    theirs: ['PATCH', '/hosts/{host}', { hostName: 'theirs' }],
    read: '/hosts/{host}',
    conflicts: true,
  },
  'the kernel': {
    source: 'hosts/workarounds/KernelDialog',
    open: ['/hosts/{host}?tab=hardware', 'Edit'],
    mine: [
      'Module options',
      'kvm.ignore_msrs=1',
      { state: { nextBoot: { moduleOptions: ['kvm.ignore_msrs=1'], arguments: ['pcie_aspm=off'] } } },
    ],
    theirs: ['PUT', '/hosts/{host}/kernel', { config: { arguments: ['pcie_aspm=off'] } }],
    read: '/hosts/{host}/kernel',
  },
}
