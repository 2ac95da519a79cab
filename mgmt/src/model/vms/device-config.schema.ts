import { z } from 'zod'
import { AdapterAddress, DeclaredAddress, UnicastMac } from '../../core/api/address.schema.ts'
import { Id, Name } from '../../core/api/common.schema.ts'
import { adminOnly, lowerOnly, open, readOnly, refersTo } from '../../core/api/field-marks.ts'
import { DiskLimits, StoredDiskLimits } from '../hardware/hardware.schema.ts'
import { LIMITS } from '../hardware/limits.rules.ts'
import { lowestDiskLimits } from '../hardware/lowest-limits.rules.ts'
import { DiskBus, NicModel, StoredBus, StoredModel } from './devices.schema.ts'
import { Provisioning } from './provisioning.schema.ts'

const DeviceName = Name.refine(name => !Id.safeParse(name).success, 'use a name that is not a UUID').meta({
  description: 'unique among the disks, or the network adapters, of its VM; can be used instead of its id',
})
const NewName = open(DeviceName).nullable().optional().meta({ description: 'null removes the name' })
const IgnoredId = readOnly(Id).optional().meta({ description: 'ignored: a new device gets a new id', readOnly: true })

const Serial = readOnly(z.string().max(36).optional()).meta({
  description: 'the serial number that the guest sees; a new disk gets a new one, unless an import keeps it',
  readOnly: true,
})
const PciSlot = readOnly(z.number().int().min(1).max(8191).optional()).meta({
  description: 'the slot after which Linux names the interface, such as 192 for ens192; only an import sets it',
  readOnly: true,
})

const Attached = readOnly(z.boolean().optional()).meta({
  description: 'true when its volume was not created for this VM; such a volume is kept when the VM is deleted',
  readOnly: true,
})

/** What happens to the volume of a removed disk. */
export const DiskRemoval = z.enum(['keep-volume', 'delete-volume'])

/** A disk as it is stored. */
export const VmDisk = z.strictObject({
  id: refersTo('disks', Id),
  name: DeviceName.optional(),
  volumeId: readOnly(Id),
  ...StoredBus.shape,
  limits: StoredDiskLimits.optional(),
  // Only stored when an import has kept it.
  serial: Serial,
  // Requires level 5. Read it with `wasAttached`.
  attached: Attached,
  temporary: readOnly(z.boolean().optional()).meta({
    description: 'added to prepare the switch to VirtIO, which deletes it',
  }),
  removal: readOnly(DiskRemoval).optional().meta({
    description:
      'set while a removed disk is still in use by the running guest; it goes when the guest releases it, restarts or is switched off',
  }),
})
export type VmDisk = z.infer<typeof VmDisk>

/** A disk in a response, with the properties of its volume. */
export const VmShownDisk = VmDisk.omit({ controller: true }).extend({
  bus: DiskBus,
  limits: DiskLimits.optional(),
  sizeGiB: readOnly(z.number().int().optional()).meta({ description: 'size of the volume, rounded up' }),
  poolId: readOnly(Id).optional(),
  provisioning: readOnly(Provisioning).optional(),
  sourceImageId: readOnly(Id).optional().meta({ description: 'image that the volume was created from' }),
})
export type VmShownDisk = z.infer<typeof VmShownDisk>

/** An existing volume, or a new one: empty, or a copy of a disk image enlarged to `sizeGiB`. */
export const NewDisk = z
  .strictObject({
    id: IgnoredId,
    name: open(DeviceName).optional(),
    volumeId: refersTo('volumes', Id).optional().meta({
      description: 'existing volume to attach; size, pool, provisioning and image must match it if they are given',
    }),
    sizeGiB: open(z.number().int().min(LIMITS.diskGiB.min).max(LIMITS.diskGiB.max).optional()).meta({
      description: 'required for a new volume',
    }),
    sourceImageId: refersTo('images', Id)
      .nullable()
      .optional()
      .meta({ description: 'disk image to copy into the new volume' }),
    imageId: refersTo('images', Id).nullable().optional().meta({ description: 'alias of `sourceImageId`' }),
    poolId: refersTo('pools', Id).optional().meta({
      description:
        'pool for the new volume; when absent, that of the first disk. The first disk gets a shared pool while high availability is on, and else local storage',
    }),
    provisioning: open(Provisioning)
      .optional()
      .meta({ description: 'how the new volume takes space; thin when absent' }),
    bus: open(DiskBus).default('virtio'),
    serial: Serial,
    attached: Attached,
    limits: lowerOnly(DiskLimits, lowestDiskLimits).optional(),
  })
  .refine(({ volumeId, sizeGiB }) => volumeId !== undefined || sizeGiB !== undefined, {
    path: ['sizeGiB'],
    error: 'give the size of a new volume, or the volumeId of an existing one',
  })
  .refine(({ imageId, sourceImageId }) => !imageId || !sourceImageId || imageId === sourceImageId, {
    path: ['imageId'],
    error: 'set either imageId or sourceImageId',
  })
  // `Idempotency-Key` hashes the parsed body. With the default and key order of earlier versions, a retry that spans an
  // update is still recognised.
  .overwrite(disk => (disk.volumeId === undefined ? { sizeGiB: disk.sizeGiB, imageId: null, ...disk } : disk))
export type NewDisk = z.infer<typeof NewDisk>

/** The settings of a disk that can be changed. */
export const VmDiskUpdate = z.strictObject({
  name: NewName,
  limits: lowerOnly(DiskLimits, lowestDiskLimits)
    .optional()
    .meta({ description: 'replaces the current ones; an empty object removes all' }),
  bus: open(DiskBus).optional().meta({ description: 'only while the VM is off; the guest needs a driver for it' }),
})
export type VmDiskUpdate = z.infer<typeof VmDiskUpdate>

/** A disk in a change of its VM. */
export const VmDiskEntry = VmShownDisk.partial().extend(VmDiskUpdate.shape)
export type VmDiskEntry = z.infer<typeof VmDiskEntry>

const MAX_ADDRESSES = 16
const Addresses = z
  .array(DeclaredAddress)
  .max(MAX_ADDRESSES)
  .overwrite(addresses => [...new Set(addresses)])
  .meta({
    description:
      'IP addresses and subnets by which security groups recognise it. In a group, it can use no others; ' +
      'in an overlay network, they are allowed beside the assigned one',
  })

const FixedAddress = AdapterAddress.meta({
  description: 'the IPv4 address that DHCP assigns to it in an overlay network; the first free one when absent',
})

const AllowMacSpoofing = adminOnly(z.boolean().optional(), { restricts: value => value === false }).meta({
  description:
    'its guest can use further MAC addresses, and advertise IPv6 routes in an overlay network. It can never use the addresses of another project',
})

/** A network adapter as it is stored. */
export const VmNic = z.strictObject({
  id: refersTo('nics', Id),
  name: DeviceName.optional(),
  networkId: Id,
  mac: readOnly(UnicastMac),
  ...StoredModel.shape,
  connected: open(z.boolean().optional()).meta({ description: 'false when its cable is unplugged' }),
  addresses: open(Addresses).optional(),
  fixedAddress: open(FixedAddress).optional(),
  allowMacSpoofing: AllowMacSpoofing,
  pciSlot: PciSlot,
})
export type VmNic = z.infer<typeof VmNic>

export const VmShownNic = VmNic.omit({ emulates: true }).extend({ model: NicModel })

export const NewNic = z.strictObject({
  id: IgnoredId,
  name: open(DeviceName).optional(),
  networkId: refersTo('networks', Id),
  mac: open(UnicastMac).optional(),
  model: open(NicModel).default('virtio'),
  connected: VmNic.shape.connected,
  addresses: VmNic.shape.addresses,
  fixedAddress: VmNic.shape.fixedAddress,
  allowMacSpoofing: AllowMacSpoofing,
  pciSlot: PciSlot,
})
export type NewNic = z.infer<typeof NewNic>

/** The settings of a network adapter that can be changed, even while the VM runs. */
export const VmNicUpdate = z.strictObject({
  name: NewName,
  networkId: refersTo('networks', Id).optional(),
  connected: open(z.boolean().optional()),
  addresses: VmNic.shape.addresses,
  fixedAddress: open(FixedAddress).nullish(),
  allowMacSpoofing: AllowMacSpoofing,
  model: open(NicModel).optional().meta({ description: 'changed by the next start' }),
})
export type VmNicUpdate = z.infer<typeof VmNicUpdate>

/** A network adapter in a change of its VM. */
export const VmNicEntry = VmShownNic.partial().extend(VmNicUpdate.shape)
export type VmNicEntry = z.infer<typeof VmNicEntry>
