// Checks the form whenever it changes. The name of each input is the JSON Pointer of its value in
// an Order, so the pointer of an issue selects the input at which to show it.
import { Order, shipping, type DolIssue } from 'orders'

const form = document.querySelector('form')!
const element = (id: string) => document.getElementById(id)!
const input = (pointer: string) => form.elements.namedItem(pointer) as HTMLInputElement | null

// An empty number is undefined, which counts as a missing key.
const valueOf = (pointer: string) => {
  const { type, checked, value, valueAsNumber } = input(pointer)!
  if (type === 'checkbox') return checked
  return type !== 'number' ? value : value === '' ? undefined : valueAsNumber
}

const data = () => ({
  id: valueOf('/id'),
  customer: valueOf('/customer'),
  status: 'open',
  express: valueOf('/express'),
  lines: Array.from(element('lines').children, (_, i) => ({
    sku: valueOf(`/lines/${i}/sku`),
    quantity: valueOf(`/lines/${i}/quantity`),
    cents: valueOf(`/lines/${i}/cents`),
  })),
  total: valueOf('/total'),
})

const showIssues = (issues: readonly DolIssue[]) => {
  form.querySelectorAll('small').forEach((place) => place.replaceChildren())
  form.querySelectorAll('input').forEach((field) => field.removeAttribute('aria-invalid'))
  for (const { pointer, message } of issues) {
    const field = input(pointer), place = field?.nextElementSibling ?? element('other')
    field?.setAttribute('aria-invalid', 'true')
    place.append(`${message}\n`)
  }
}

const update = () => {
  const result = Order.safeCheck(data())
  showIssues(result.success ? [] : result.error.issues)
  element('shipping').textContent = result.success ? `${shipping(result.data)} cents` : 'unknown'
  element('json').textContent = result.success ? Order.stringify(result.data) : ''
}

const addLine = () => {
  const line = document.importNode(document.querySelector('template')!.content, true)
  const index = element('lines').childElementCount
  line.querySelectorAll('input').forEach((field) => {
    field.name = `/lines/${index}/${field.dataset.key}`
  })
  element('lines').append(line)
  update()
}

form.addEventListener('input', update)
element('add').addEventListener('click', addLine)
addLine()
