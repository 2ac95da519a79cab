/** A WireGuard key pair. It is generated here, so that the private key never reaches the service. */
export async function generateKeys(): Promise<{ privateKey: string; publicKey: string }> {
  const pair = await crypto.subtle.generateKey('X25519', true, ['deriveBits']).catch(() => undefined)
  if (pair === undefined || !('privateKey' in pair))
    throw new Error('This browser cannot generate WireGuard keys. Update it, or enter a public key.')
  const { d = '', x = '' } = await crypto.subtle.exportKey('jwk', pair.privateKey)
  const base64 = (key: string) => `${key.replaceAll('-', '+').replaceAll('_', '/')}=`
  return { privateKey: base64(d), publicKey: base64(x) }
}

export const generatePresharedKey = (): string =>
  btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(32))))
