import { readdir, readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'

/** A domain as libvirt's files have it. `live` is undefined while it is off. */
export interface StoredDomain {
  inactive: string
  live: string | undefined
}

const DEFINED = '/etc/libvirt/qemu'
/** A domain that is arriving by live migration is only here. These files wrap the definition in another element. */
const RUNNING = '/run/libvirt/qemu'

async function definitionIn(path: string): Promise<{ id: string; xml: string } | undefined> {
  const text = await readFile(path, 'utf8').catch(error => {
    if (error.code === 'ENOENT') return ''
    throw error
  })
  const [xml, id] = /<domain type=.*?<uuid>([^<]+)<\/uuid>.*<\/domain>/s.exec(text) ?? []
  return xml === undefined || id === undefined ? undefined : { id, xml }
}

async function definitionsIn(directory: string): Promise<Map<string, string>> {
  const byId = new Map<string, string>()
  for (const name of (await readdir(directory)).filter(each => each.endsWith('.xml'))) {
    const found = await definitionIn(join(directory, name))
    if (found !== undefined) byId.set(found.id, found.xml)
  }
  return byId
}

/** All domains by id, without asking libvirtd. */
export async function storedDomains(): Promise<Map<string, StoredDomain>> {
  const running = await definitionsIn(RUNNING)
  const all = [...running, ...(await definitionsIn(DEFINED))]
  return new Map(all.map(([id, inactive]) => [id, { inactive, live: running.get(id) }]))
}

/** virsh cannot be asked for this: it takes a name such as `101` for the number of another domain. */
export async function storedIdOf(name: string): Promise<string | undefined> {
  const file = `${basename(name)}.xml`
  return ((await definitionIn(join(DEFINED, file))) ?? (await definitionIn(join(RUNNING, file))))?.id
}
