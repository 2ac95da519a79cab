import type { FastifyInstance } from 'fastify'
import type { TlsKeyPair } from './server.ts'

/** Forward secrecy and authenticated encryption. TLS 1.3 has no others. */
const MODERN_CIPHERS = [
  ...['TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256', 'TLS_AES_128_GCM_SHA256'],
  ...['ECDHE+AESGCM', 'ECDHE+CHACHA20'],
].join(':')

/** Takes OpenSSL's name of a cipher suite. */
export const isModernCipher = (name: string): boolean => /^(TLS_|ECDHE-.*(GCM|CHACHA20))/.test(name)

/** New connections use the certificate and the ciphers at once. */
export function setTls({ server }: FastifyInstance, pair: TlsKeyPair, modernCiphersOnly: boolean): void {
  // Only a TLS server has this method.
  if ('setSecureContext' in server && typeof server.setSecureContext === 'function')
    server.setSecureContext({ ...pair, minVersion: 'TLSv1.2', ...(modernCiphersOnly && { ciphers: MODERN_CIPHERS }) })
}
