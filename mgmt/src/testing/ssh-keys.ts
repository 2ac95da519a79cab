/** The Base64 of a public SSH key with these fields. */
export function keyData(...fields: readonly (string | Buffer)[]): string {
  const sized = fields.flatMap(field => {
    const length = Buffer.alloc(4)
    length.writeUInt32BE(Buffer.byteLength(field))
    return [length, Buffer.from(field)]
  })
  return Buffer.concat(sized).toString('base64')
}

/** A well-formed public key, which differs for each owner. No private key belongs to it. */
export const sshKeyOf = (owner: string): string =>
  `ssh-ed25519 ${keyData('ssh-ed25519', Buffer.alloc(32, owner))} ${owner}@example.org`
