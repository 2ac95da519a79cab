import type { PasskeyAssertion, PasskeyAttestation } from '../../../../mgmt/api-types.ts'
import { ApiFailure } from '../../api/errors.ts'

/** Null when this page can use passkeys. */
export function whyNoPasskeys(): string | null {
  if (/^[\d.]+$|^\[/.test(window.location.hostname)) return 'Passkeys need a DNS name. Open this host by its name.'
  return typeof window.PublicKeyCredential?.parseCreationOptionsFromJSON === 'function'
    ? null
    : 'This browser does not support passkeys.'
}

async function ask<Response>(request: () => Promise<Credential | null>): Promise<{ id: string; response: Response }> {
  try {
    return JSON.parse(JSON.stringify(await request()))
  } catch (error) {
    const message =
      error instanceof DOMException && error.name === 'InvalidStateError'
        ? 'This device already has a passkey for your account.'
        : 'The passkey request was cancelled or refused. Browsers allow passkeys only with a certificate that they trust.'
    throw new ApiFailure(0, { code: 'unexpected', message: whyNoPasskeys() ?? message })
  }
}

export async function createPasskey(options: object): Promise<PasskeyAttestation> {
  const { id, response } = await ask<PasskeyAttestation>(() => {
    const publicKey = PublicKeyCredential.parseCreationOptionsFromJSON(
      options as PublicKeyCredentialCreationOptionsJSON,
    )
    return navigator.credentials.create({ publicKey })
  })
  return { id, clientDataJSON: response.clientDataJSON, attestationObject: response.attestationObject }
}

export async function signWithPasskey(options: PublicKeyCredentialRequestOptionsJSON): Promise<PasskeyAssertion> {
  const { id, response } = await ask<PasskeyAssertion>(() =>
    navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(options) }),
  )
  const { clientDataJSON, authenticatorData, signature } = response
  return { id, clientDataJSON, authenticatorData, signature }
}
