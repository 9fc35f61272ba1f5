// React Hook Form submits and validates a form through Standard Schema.
import assert from 'node:assert/strict'
import { standardSchemaResolver } from '@hookform/resolvers/standard-schema'
import { Account } from 'models'
import { createFormControl } from 'react-hook-form'

// `values` are those of the inputs, which are strings.
async function submit(values) {
  const form = createFormControl({ resolver: standardSchemaResolver(Account.strings), defaultValues: values })
  let result
  await form.handleSubmit((data) => { result = data }, (errors) => {
    result = Object.entries(errors).map(([name, { message }]) => `${name}: ${message}`)
  })()
  return result
}

assert.deepEqual(await submit({ name: 'Ada', age: '36', mail: '', points: '' }),
  { name: 'Ada', age: 36, mail: null, points: 0 })
assert.deepEqual((await submit({ name: 'A', age: '17', mail: 'ada' })).sort(), [
  'age: You must be an adult.',
  'mail: must be an e-mail address, such as ada@example.org',
  'name: must have at least 2 characters',
])
