name: !Ref a
