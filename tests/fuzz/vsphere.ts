import { Readable } from 'node:stream'
import { InventoryVm } from '../../mgmt/src/vmware/inventory.schema.ts'
import { SourceError } from '../../mgmt/src/vmware/sources/source.errors.ts'
import { managedObject, Ref } from '../../mgmt/src/vmware/vsphere/data-object.ts'
import { envelope, readEnvelope } from '../../mgmt/src/vmware/vsphere/soap.ts'
import { vmOf } from '../../mgmt/src/vmware/vsphere/vm.rules.ts'
import { decodeVmdkStream } from '../../mgmt/src/vmware/vsphere/vmdk-stream.ts'
import { encodeVmdkStream, GRAIN_BYTES } from '../lib/vsphere/vmdk-stream.ts'
import { accepts, asBuffers, type Target } from './target.ts'

/** What vCenter and ESXi send. */

const SIZE = 8 * GRAIN_BYTES + 1024
const GRAINS = [0, 3, 8].map(number => ({ offset: number * GRAIN_BYTES, data: Buffer.alloc(GRAIN_BYTES, 'grain') }))

const DEVICES = [
  { _type: 'ParaVirtualSCSIController', key: 1000, busNumber: 0 },
  { _type: 'VirtualDisk', key: 2000, backing: { fileName: '[ds] a.vmdk' }, controllerKey: 1000, capacityInKB: 1024 },
  { _type: 'VirtualVmxnet3', key: 4000, backing: { deviceName: 'R%2fD' }, slotInfo: { pciSlotNumber: 192 } },
]
const PROPERTIES = [
  { name: 'name', val: 'web & db' },
  { name: 'config.version', val: 'vmx-19' },
  { name: 'config.hardware.device', val: { _type: 'ArrayOfVirtualDevice', VirtualDevice: DEVICES } },
]

export const vsphereTargets: Record<string, Target> = {
  'vmdk-stream': {
    kind: 'binary',
    samples: [Buffer.concat([...encodeVmdkStream(SIZE, GRAINS)])],
    parse: input =>
      accepts(SourceError, async () => {
        let end = 0
        for await (const { offset, data } of decodeVmdkStream(Readable.from([input]), SIZE)) {
          if (offset < end || offset + data.length > SIZE)
            throw new Error(`a write of ${data.length} bytes at ${offset}`)
          end = offset + data.length
        }
      }),
  },
  vsphere: {
    kind: 'text',
    samples: asBuffers(envelope('objects', { obj: new Ref('VirtualMachine', 'vm-1'), propSet: PROPERTIES })),
    parse: input =>
      accepts(SourceError, async () => InventoryVm.parse(vmOf(managedObject(await readEnvelope([input])), new Map()))),
  },
}
