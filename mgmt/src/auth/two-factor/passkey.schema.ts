import { z } from 'zod'

const Bytes = z.base64url().max(6_000)

/** What a browser returns when a passkey is used. */
export const PasskeyAssertion = z.strictObject({
  id: Bytes,
  clientDataJSON: Bytes,
  authenticatorData: Bytes,
  signature: Bytes,
})
export type PasskeyAssertion = z.infer<typeof PasskeyAssertion>

/** What a browser returns when a passkey is created. */
export const PasskeyAttestation = z.strictObject({ id: Bytes, clientDataJSON: Bytes, attestationObject: Bytes })
export type PasskeyAttestation = z.infer<typeof PasskeyAttestation>
