import { expect, it } from 'vitest'
import { pairWithUrls } from './devices.rules.ts'
import { envelope, type Fields, readEnvelope } from './soap.ts'
import { vmOf } from './vm.rules.ts'

const object = (fields: Fields) => readEnvelope([Buffer.from(envelope('object', fields))])
const withDevices = (device: Fields[], config = {}) => object({ config: { hardware: { device }, ...config } })
const disk = (key: number, controllerKey: number, unitNumber: number, backing = {}) => ({
  _type: 'VirtualDisk',
  key,
  backing,
  controllerKey,
  unitNumber,
})
const CONTROLLERS = [
  { _type: 'VirtualLsiLogicSASController', key: 1000, busNumber: 0, sharedBus: 'noSharing' },
  { _type: 'ParaVirtualSCSIController', key: 1001, busNumber: 1, sharedBus: 'physicalSharing' },
  { _type: 'ParaVirtualSCSIController', key: 1002, busNumber: 2 },
]

it('finds the boot disk, and what prevents an import', async () => {
  const devices = [
    disk(2000, 1000, 0, { _type: 'VirtualDiskRawDiskMappingVer1BackingInfo' }),
    disk(2016, 1001, 0),
    disk(2033, 1002, 1, { parent: { fileName: 'base' }, keyId: { keyId: 'k' } }),
    { _type: 'VirtualPCIPassthrough', deviceInfo: { label: 'PCI device 0' } },
    { _type: 'VirtualSriovEthernetCard', key: 13_000, backing: { opaqueNetworkId: 'segment' } },
  ]
  const bootOptions = { bootOrder: [{ deviceKey: 13_000 }, { deviceKey: 2033 }] }
  expect(vmOf(await withDevices([...CONTROLLERS, ...devices], { bootOptions }), new Map())).toMatchObject({
    disks: [
      { address: 'scsi2:1', bus: 'pvscsi', hasParent: true, isEncrypted: true, isRawDevice: false },
      { address: 'scsi0:0', bus: 'lsi-sas', isRawDevice: true, isShared: false },
      { address: 'scsi1:0', isShared: true, hasParent: false, isEncrypted: false },
    ],
    nics: [{ networkRef: 'segment' }],
    passthroughDevices: ['PCI device 0'],
  })
})

it('orders disks that are listed in any order, and takes the port group "none" for no network', async () => {
  const labelled = (key: number, label: string) => ({ _type: 'VirtualDisk', key, deviceInfo: { label } })
  const disks = [labelled(2001, 'Hard disk 11'), labelled(16_000, 'Hard disk 1'), labelled(2000, 'Hard disk 2')]
  const vm = await withDevices([...disks, { _type: 'VirtualVmxnet3', backing: { deviceName: 'none' } }])
  expect(vmOf(vm, new Map())).toMatchObject({
    disks: [{ key: 16_000 }, { key: 2000 }, { key: 2001 }],
    nics: [{ networkRef: null }],
  })
})

it('lists a VM without a configuration as inaccessible', async () => {
  expect(vmOf(await object({ name: 'a%2fb%252f' }), new Map())).toMatchObject({ name: 'a/b%2f', isAccessible: false })
})

it.each([
  [
    ['2:0', '1:0'],
    [2016, 2032],
  ],
  [
    ['1:0', '0:0'],
    [2016, 2032],
  ],
  [['1:0'], undefined],
  [['1:0', '2:1'], undefined],
  [['1:0', '2:0', '3:0'], undefined],
])('pairs the exported disks %j with %j', async (places, keys) => {
  const vm = await withDevices([...CONTROLLERS, disk(2032, 1002, 0), disk(2016, 1001, 0)])
  const urls = await Promise.all(places.map(place => object({ key: `/vm-1/ParaVirtualSCSIController${place}`, place })))
  const pairs = pairWithUrls(vm, urls)?.map(each => [each.disk.number('key'), each.url.text('place')])
  expect(pairs).toEqual(keys?.map((key, index) => [key, places.toSorted()[index]]))
})

it.each([
  '',
  'Bad Gateway',
  '<!DOCTYPE html><html></html>',
  '<html/>',
  envelope('a', { b: 1 }).slice(0, -20),
  '<a>'.repeat(400),
])(
  'refuses the response %#, which is no complete SOAP message',
  async text => await expect(readEnvelope([Buffer.from(text)])).rejects.toMatchObject({ reason: 'malformed' }),
)
