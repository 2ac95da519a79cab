import { setImmediate as nextTurn } from 'node:timers/promises'
import sax from 'sax'
import { SourceError } from '../sources/source.errors.ts'
import { DataObject, Ref } from './data-object.ts'

const MAX_BYTES = 32 * 2 ** 20
const MAX_ELEMENTS = 750_000
/** Snapshot trees and the parents of disks are nested, up to 255 deep. */
const MAX_DEPTH = 300

/** The keys have to be in the order of the WSDL. `_type` is the class, where it differs from the declared one. */
export interface Fields {
  readonly [name: string]: Value
}
export type Value = string | number | boolean | undefined | Ref | DataObject | Fields | readonly Value[]

const escaped = (text: string) => text.replace(/[<>&"\r]/g, character => `&#${character.charCodeAt(0)};`)
const attribute = (name: string, value: Value) => (value ? ` ${name}="${escaped(`${value}`)}"` : '')

export function toXml(name: string, value: Value): string {
  if (value === undefined) return ''
  if (Array.isArray(value)) return value.map(item => toXml(name, item)).join('')
  const element = (attributes: string, content: string) => `<${name}${attributes}>${content}</${name}>`
  if (typeof value !== 'object') return element('', escaped(`${value}`))
  if (value instanceof Ref) return element(attribute('type', value.type), escaped(value.id))
  if (value instanceof DataObject) {
    const content = value.children.map(child => toXml(child.name, child)).join('') || escaped(value.value)
    return element(attribute('type', value.refType) + attribute('xsi:type', value.type), content)
  }
  const { _type, ...fields } = value as Fields
  return element(attribute('xsi:type', _type), fieldsToXml(fields))
}

const fieldsToXml = (fields: Fields) =>
  Object.entries(fields)
    .map(([name, value]) => toXml(name, value))
    .join('')

const NAMESPACES = [
  'xmlns:soapenv="http://schemas.xmlsoap.org/soap/envelope/"',
  'xmlns:xsd="http://www.w3.org/2001/XMLSchema"',
  'xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"',
].join(' ')

export const envelope = (method: string, fields: Fields): string =>
  `<?xml version="1.0" encoding="UTF-8"?><soapenv:Envelope ${NAMESPACES}><soapenv:Body>` +
  `<${method} xmlns="urn:vim25">${fieldsToXml(fields)}</${method}></soapenv:Body></soapenv:Envelope>`

function refuse(reason: string): never {
  throw new SourceError('malformed', `The response of the server is not one of vSphere: ${reason}.`)
}

/** The element in the body of a message. Other work runs between the chunks, however fast they arrive. */
export async function readEnvelope(chunks: AsyncIterable<Buffer> | Iterable<Buffer>): Promise<DataObject> {
  const document = new DataObject('')
  const parents: DataObject[] = []
  let [current, elements, bytes] = [document, 0, 0]

  const parser = sax.parser(true, { position: false })
  parser.onerror = () => refuse('it is not valid XML')
  parser.ondoctype = () => refuse('it is not a SOAP message')
  parser.onopentag = ({ name, attributes }) => {
    if (parents.push(current) > MAX_DEPTH || ++elements > MAX_ELEMENTS) refuse('it is too large')
    const child = new DataObject(name.slice(name.indexOf(':') + 1))
    for (const key in attributes) {
      if (key === 'type') child.refType = `${attributes[key]}`
      else if (key.endsWith(':type')) child.type = `${attributes[key]}`
    }
    current.children.push(child)
    current = child
  }
  parser.ontext = text => {
    current.value += text
  }
  parser.oncdata = parser.ontext
  parser.onclosetag = () => {
    current = parents.pop() ?? document
  }

  const decoder = new TextDecoder()
  for await (const chunk of chunks) {
    bytes += chunk.length
    if (bytes > MAX_BYTES) refuse('it is too large')
    parser.write(decoder.decode(chunk, { stream: true }))
    await nextTurn()
  }
  parser.close()
  return document.get('Envelope.Body').children[0] ?? refuse('it is not a SOAP message')
}
