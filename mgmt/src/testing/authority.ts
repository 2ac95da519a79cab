import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exec } from '../system/exec.ts'

export interface Issued {
  key: string
  certificate: string
}

const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc']
const CA = 'basicConstraints=critical,CA:TRUE\nkeyUsage=critical,keyCertSign,cRLSign'

/** A private CA: root, intermediate, and certificates for hosts. */
export async function testCa(name = 'host-1.example.org') {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-ca-'))
  const at = (file: string) => join(directory, file)
  const read = async (who: string): Promise<Issued> => ({
    key: await readFile(at(`${who}.key`), 'utf8'),
    certificate: await readFile(at(`${who}.crt`), 'utf8'),
  })
  const issue = async (who: string, subject: string, extensions: string, issuer: string): Promise<Issued> => {
    await writeFile(at('extensions'), extensions)
    await exec('openssl', ['req', ...NEW_KEY, '-keyout', at(`${who}.key`), '-subj', subject, '-out', at('csr')])
    const by = ['-CA', at(`${issuer}.crt`), '-CAkey', at(`${issuer}.key`), '-CAcreateserial', '-days', '9']
    const files = ['-in', at('csr'), '-extfile', at('extensions'), '-out', at(`${who}.crt`)]
    await exec('openssl', ['x509', '-req', ...by, ...files])
    return await read(who)
  }
  try {
    const root = ['-keyout', at('root.key'), '-out', at('root.crt'), '-subj', '/CN=Root', '-days', '9']
    await exec('openssl', ['req', '-x509', ...NEW_KEY, ...root])
    return {
      root: await read('root'),
      issuing: await issue('issuing', '/CN=Issuing', CA, 'root'),
      server: await issue(
        'server',
        `/CN=${name}`,
        `subjectAltName=${isIP(name) ? 'IP' : 'DNS'}:${name},IP:127.0.0.1`,
        'issuing',
      ),
      /** As issued by step-ca, and by Let's Encrypt's short-lived profile. */
      withoutSubject: await issue('none', '/', `subjectAltName=critical,DNS:${name}`, 'issuing'),
    }
  } finally {
    await rm(directory, { recursive: true })
  }
}
