import { z } from 'zod'
import { UnicastMac } from '../../core/api/address.schema.ts'
import { readOnly } from '../../core/api/field-marks.ts'
import { GuestUser, StoredSshKeys } from './cloud-init.schema.ts'

/** Pending guest customisation of a clone. Internal: the API shows only `Customisation`. */
export const StoredCustomisation = z.strictObject({
  hostName: z.string(),
  /** MAC addresses of the source VM, which the guest's configuration may contain, and of the clone. */
  macs: z.array(z.strictObject({ from: UnicastMac, to: UnicastMac })),
  /** A user to create or to change; the password is for the guest's /etc/shadow. */
  access: StoredSshKeys.extend({ user: GuestUser, passwordHash: z.string().nullable() }).optional(),
  /** Everything has been applied, and takes effect at the next start of the guest. */
  applied: z.literal(true).optional(),
})
export type StoredCustomisation = z.infer<typeof StoredCustomisation>

/** The part that is visible to everyone who may view the VM. */
export const Customisation = z.strictObject({ hostName: readOnly(z.string()), user: readOnly(GuestUser).optional() })
export type Customisation = z.infer<typeof Customisation>

export const shownCustomisation = ({ hostName, access }: StoredCustomisation): Customisation => ({
  hostName,
  ...(access && { user: access.user }),
})
