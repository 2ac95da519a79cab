const UNTRUSTED = [
  'SELF_SIGNED_CERT_IN_CHAIN',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
]

const codeOf = (error: unknown): string => (error instanceof Error && 'code' in error ? String(error.code) : '')

/** Whether no trusted CA has issued the certificate of the server. */
export const isUntrusted = (error: unknown): boolean => UNTRUSTED.includes(codeOf(error))

/** Whether the server was reached, and its certificate refused. */
export const isCertificateError = (error: unknown): boolean => isUntrusted(error) || codeOf(error).includes('CERT')

/** Explains why a TLS connection to `server` failed, with a hint for the user. */
export function explainConnection(error: unknown, { server, port }: { server: string; port: number }): Error {
  const at = `${server} port ${port}`
  if (isUntrusted(error))
    return new Error(`The certificate of ${server} was not issued by a CA that is trusted for this connection.`, {
      cause: error,
    })
  const texts: Record<string, string> = {
    ECONNREFUSED: `No service is listening on ${at}.`,
    ENOTFOUND: `The name ${server} cannot be resolved.`,
    EAI_AGAIN: `The DNS servers of this host do not respond.`,
    EHOSTUNREACH: `There is no route to ${server}.`,
    ENETUNREACH: `There is no route to ${server}.`,
    ECONNRESET: `${at} closed the connection.`,
    ERR_TLS_CERT_ALTNAME_INVALID: `The certificate of the server is not valid for ${server}.`,
    CERT_HAS_EXPIRED: `The certificate of ${server} has expired.`,
  }
  const reason = error instanceof Error ? error.message : String(error)
  return new Error(texts[codeOf(error)] ?? `The connection to ${at} failed: ${reason}`, { cause: error })
}
