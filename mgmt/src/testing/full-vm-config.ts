import { newId } from '../core/lib/id.ts'
import type { VmConfig } from '../model/vms/vm.schema.ts'

/** No field is optional, at any depth: a field that is added to the schema does not compile until it is set here. */
type Complete<T> = T extends object ? { [K in keyof T]-?: Complete<NonNullable<T[K]>> } : T
export type FullVmConfig = Complete<VmConfig>

type Reference = 'folderId' | 'resourcePoolId' | 'cdromImageId' | 'driversImageId' | 'networkId' | 'volumeId'
export type FullVmReferences = Partial<Record<Reference, string>>

const LIMITS = { iops: 500, mibPerSecond: 50, burstIops: 1000, burstMibPerSecond: 100 }
const CEILING = { iops: 600, mibPerSecond: 60, burstIops: 1200, burstMibPerSecond: 120 }
const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl'
const KEYS = { sshKeys: [`${KEY} ops`], sshKeysWithOptions: [`no-pty ${KEY} robot`] }
const MAC = '52:54:00:12:34:56'

const guestNetwork = (subnet: string) => ({
  addresses: [`${subnet}.20/24`],
  gateways: [`${subnet}.1`],
  nameServers: [`${subnet}.2`],
})

/**
 * A stored config in which every field has another value than in a new VM, for tests of what copies a VM or brings it
 * back. It has one disk and one adapter. References that are not given point to nothing. As it is, the VM is a protected
 * template whose disk is being removed: a test overrides what stands in its way.
 */
export function fullVmConfig(given: FullVmReferences = {}): FullVmConfig {
  const id = (name: keyof FullVmReferences) => given[name] ?? newId()
  return {
    description: 'Has every setting',
    guestType: 'windows',
    cpus: 4,
    memoryMiB: 1024,
    minMemoryMiB: 512,
    maxCpus: 4,
    maxMemoryMiB: 1024,
    cpuModel: 'x86-64-v2',
    sockets: 2,
    threads: 2,
    numa: true,
    pinnedCpus: '0-1,4-5',
    hugePages: true,
    nestedVirtualisation: 'off',
    networkQueues: 3,
    ioThreads: 3,
    cpuPriority: 'high',
    cpuLimitPercent: 70,
    cpuLimitCeiling: 80,
    watchdog: 'poweroff',
    resolution: '1440x900',
    tpm: true,
    secureBoot: true,
    clipboard: true,
    usbDevices: [{ vendorId: '0529', productId: '0001' }],
    pciDevices: ['0000:01:00.0'],
    firmware: 'uefi',
    hardwareVirtualisation: false,
    autostart: true,
    bootOrder: ['network', 'disk'],
    cdromImageId: id('cdromImageId'),
    driversImageId: id('driversImageId'),
    disks: [
      {
        id: newId(),
        name: 'system',
        volumeId: id('volumeId'),
        bus: 'sata',
        controller: 'nvme',
        limits: { ...LIMITS, ceiling: CEILING },
        serial: '6000c29a1b2c3d4e',
        temporary: true,
        attached: true,
        removal: 'keep-volume',
      },
    ],
    nics: [
      {
        id: newId(),
        name: 'front',
        networkId: id('networkId'),
        mac: MAC,
        model: 'e1000e',
        emulates: 'vmxnet3',
        connected: false,
        addresses: ['192.0.2.20'],
        fixedAddress: '192.0.2.20',
        allowMacSpoofing: true,
        pciSlot: 192,
      },
    ],
    tags: ['complete'],
    template: true,
    protected: true,
    startOrder: { position: 3, delaySeconds: 20 },
    restartElsewhere: false,
    syncClock: false,
    folderId: id('folderId'),
    resourcePoolId: id('resourcePoolId'),
    cloudInit: {
      user: 'ops',
      ...KEYS,
      hostName: 'complete.example.org',
      network: guestNetwork('192.0.2'),
      otherNetworks: [guestNetwork('198.51.100')],
      packages: ['htop'],
      guestAgent: false,
      rawUserData: true,
      passwordHash: '$6$salt$hash',
      userData: '#cloud-config\ntimezone: UTC\n',
      changedAt: '2026-02-01T00:00:00.000Z',
      keepHostKeys: true,
      instanceOf: newId(),
      repeatedAt: '2026-02-01T00:00:00.000Z',
      readdressedAt: '2026-03-01T00:00:00.000Z',
    },
    customisation: {
      hostName: 'complete',
      macs: [{ from: '52:54:00:65:43:21', to: MAC }],
      access: { user: 'ops', ...KEYS, passwordHash: '$6$salt$hash' },
      applied: true,
    },
    biosUuid: '564d1c2a-7f3b-09e4-d1a0-5c6b7e8f9a0b',
    serialNumber: 'SN-4711',
    generationId: '0f8fad5b-d9cb-469f-a165-70867728950e',
  }
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

/** The sorted paths at which two values differ, such as `nics.0.mac`. What one of them lacks counts as one path. */
export function differingPaths(a: unknown, b: unknown, path: readonly string[] = []): string[] {
  if (!isObject(a) || !isObject(b)) return a === b ? [] : [path.join('.')]
  const keys = new Set([...Object.keys(a), ...Object.keys(b)])
  return [...keys].sort().flatMap(key => differingPaths(a[key], b[key], [...path, key]))
}
