import { z } from 'zod'
import { UnicastMac } from '../../core/api/address.schema.ts'
import { GuestUser, StoredSshKeys } from '../cloud-init/cloud-init.schema.ts'

/** What the guest agent still has to set in a clone. It never leaves the service as it is: see `Customisation`. */
export const StoredCustomisation = z.strictObject({
  hostName: z.string(),
  /** MAC addresses of the original, which settings of the guest may contain, and of the clone. */
  macs: z.array(z.strictObject({ from: UnicastMac, to: UnicastMac })),
  /** A user to create or to change; the password is for the guest's /etc/shadow. */
  access: StoredSshKeys.extend({ user: GuestUser, passwordHash: z.string().nullable() }).optional(),
  /** The guest has all of it, and uses it from its next start. */
  applied: z.literal(true).optional(),
})
export type StoredCustomisation = z.infer<typeof StoredCustomisation>

/** The part that everyone who may see the VM can see. */
export const Customisation = z.strictObject({ hostName: z.string(), user: GuestUser.optional() })
export type Customisation = z.infer<typeof Customisation>

export const shownCustomisation = ({ hostName, access }: StoredCustomisation): Customisation => ({
  hostName,
  ...(access && { user: access.user }),
})
