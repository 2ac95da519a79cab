/** Type of a list of X.509 certificates in memory order (UEFI specification, 32.4.1: EFI_CERT_X509_GUID). */
const X509 = Buffer.from('a159c0a5e494a74a87b5ab155c2bf072', 'hex')
/** The type, and the sizes of the list, its header and one entry. */
const LIST_HEADER_BYTES = 28
/** Each entry starts with the id of its owner. */
const OWNER_BYTES = 16

/**
 * The certificates (DER) in a variable such as `db`, which contains concatenated EFI_SIGNATURE_LISTs. Other types
 * (hashes) are skipped; an invalid size ends the list.
 */
export function certificatesOf(lists: Buffer): Buffer[] {
  const found: Buffer[] = []
  let at = 0
  while (at + LIST_HEADER_BYTES <= lists.length) {
    const [bytes, header, entry] = [16, 20, 24].map(offset => lists.readUInt32LE(at + offset)) as [
      number,
      number,
      number,
    ]
    const end = at + bytes
    if (bytes < LIST_HEADER_BYTES + header || end > lists.length || entry <= OWNER_BYTES) break
    if (lists.subarray(at, at + 16).equals(X509)) {
      for (let from = at + LIST_HEADER_BYTES + header; from + entry <= end; from += entry) {
        found.push(lists.subarray(from + OWNER_BYTES, from + entry))
      }
    }
    at = end
  }
  return found
}

/** An EFI_SIGNATURE_LIST with one certificate (DER). `owner` is a GUID in memory order. */
export function signatureListOf(certificate: Buffer, owner: Buffer): Buffer {
  const entry = Buffer.concat([owner, certificate])
  const header = Buffer.concat([X509], LIST_HEADER_BYTES)
  header.writeUInt32LE(LIST_HEADER_BYTES + entry.length, 16)
  header.writeUInt32LE(entry.length, 24)
  return Buffer.concat([header, entry])
}
