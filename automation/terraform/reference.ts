import { copyFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import document from '../../mgmt/openapi.json' with { type: 'json' }
import { resourcesOf } from '../resources/derive.ts'
import { isAbsent, type Resource, type Setting, snakeCase } from '../resources/model.ts'
import { exampleFor } from '../resources/published-examples.ts'
import { attributeName, attributesOf, PROVIDER_ATTRIBUTES, TYPE_PREFIX } from './attributes.ts'
import { dataSourcesOf } from './data-sources.ts'
import { configuration } from './snippet.ts'

const TYPES = {
  string: 'string',
  json: 'string',
  integer: 'number',
  number: 'number',
  boolean: 'bool',
  object: 'object',
}

const escaped = (text: string) => text.replace(/[&<>"]/g, char => `&#${char.charCodeAt(0)};`)
const code = (text: string) => `<code>${escaped(text)}</code>`

export const exampleConfiguration = (resource: Resource): string =>
  configuration(
    resource,
    exampleFor(resource, ({ key }, value) => [key, value]),
    false,
  )

/** Descriptions are fragments, and name other fields as the API does. */
function sentence(text: string, siblings: Setting[]): string {
  const html = escaped(text).replace(/`([^`]+)`/g, (_, word) => {
    const field = siblings.find(({ key }) => key === word)
    return `<code>${field ? attributeName(field) : word}</code>`
  })
  return `${html.charAt(0).toUpperCase()}${html.slice(1).replace(/\.$/, '')}.`
}

function notesOn(field: Setting, siblings: Setting[], isNested: boolean): string {
  const { description, required, computed, secret, reference, variant, limits = {} } = field
  const { choices, minimum, maximum = Number.MAX_SAFE_INTEGER } = limits
  const replaces = !(isNested || computed || secret || field.update || field.action || field.option)
  const notes = [
    required && !computed && '<b>Required.</b>',
    computed && isNested && 'Read-only.',
    description && sentence(description, siblings),
    reference && !computed && `Refers to ${escaped(reference)}, by name or id.`,
    variant && `Only if ${code(snakeCase(variant.key))} is ${variant.values.map(code).join(' or ')}.`,
    choices && `One of ${choices.map(each => code(String(each))).join(', ')}.`,
    minimum !== undefined && maximum < Number.MAX_SAFE_INTEGER && `From ${minimum} to ${maximum}.`,
    !isAbsent(field.default) && !field.fields && `Default: ${code(JSON.stringify(field.default))}.`,
    secret && 'Write-only.',
    replaces && '<b>A change replaces the resource.</b>',
  ]
  return notes.filter(Boolean).join(' ')
}

function rowsOf(fields: Setting[], prefix = ''): string[] {
  return fields.flatMap(field => {
    const name = prefix + attributeName(field)
    const type = field.list ? `list(${TYPES[field.type]})` : TYPES[field.type]
    const inner = (field.fields ?? []).map(each => (field.computed ? { ...each, computed: true } : each))
    const row = `<tr><td>${code(name)}<td>${type}<td>${notesOn(field, fields, prefix !== '')}`
    return [row, ...rowsOf(inner, `${name}${field.list ? '[*]' : ''}.`)]
  })
}

const tableOf = (heading: string, fields: Setting[]) =>
  `<table><tr><th>${heading}<th>Type<th>Description\n${rowsOf(fields).join('\n')}</table>`

function sectionOf(resource: Resource): string {
  const { name, description, parent, identity } = resource
  const attributes = attributesOf(resource)
  const [results, inputs] = [attributes.filter(each => each.computed), attributes.filter(each => !each.computed)]
  const keys = [parent?.replace(/Id$/, ''), identity?.key].flatMap(key => (key ? snakeCase(key).toUpperCase() : []))
  const dataSources = dataSourcesOf(resource).map(each => code(TYPE_PREFIX + each.name))
  return `<h2 id="${name}">${TYPE_PREFIX}${name}</h2>
<p>Manages ${escaped(description)}. As a data source: ${dataSources.join(', or for a list in <code>items</code>, ')}.
<pre>${escaped(exampleConfiguration(resource))}</pre>
${tableOf('Argument', inputs)}
${tableOf('Attribute', results)}
<p>To import it: ${code(`tofu import ${TYPE_PREFIX}${name}.example ${keys.join('/') || 'cluster'}`)}`
}

/** One page with the arguments, the attributes and an example of every resource. */
export function referencePage(resources: Resource[]): string {
  const sorted = resources.toSorted((a, b) => (a.name < b.name ? -1 : 1))
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>LimiQuantix provider reference</title>
<link rel="stylesheet" href="reference.css">
<nav aria-label="Resources">${sorted.map(({ name }) => `<a href="#${name}">${name}</a>`).join('\n')}</nav>
<main>
<h1>LimiQuantix provider reference</h1>
<p>For the Terraform and OpenTofu provider that this host serves. <a href="/help/terraform">The manual</a> explains how to install it.
${tableOf('Provider argument', PROVIDER_ATTRIBUTES)}
${sorted.map(sectionOf).join('\n')}
</main>
</html>
`
}

export async function writeProviderReference(directory: string): Promise<void> {
  await writeFile(join(directory, 'reference.html'), referencePage(resourcesOf(document)))
  await copyFile(join(import.meta.dirname, 'reference.css'), join(directory, 'reference.css'))
}
